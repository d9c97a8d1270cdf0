package io.skep.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.skep.testbed.Ran;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A checkout downloads the JDK and Maven that the system lacks. */
final class ToolchainTest {
  private static final String LAUNCHER =
      """
      set -eu
      need=25 home=$PWD toolchain=$0/toolchain PATH=$0/bin:/usr/bin:/bin
      say() { echo "$*" >&2; }
      die() { say "$*"; exit 1; }
      . deploy/checkout/apt.sh
      . deploy/checkout/toolchain.sh
      """;

  @TempDir Path directory;

  @Test
  void aJdkIsDownloadedOnceAndTrustsTheSystemsAuthorities() throws IOException {
    condaWhoseJava("exec " + System.getProperty("java.home") + "/bin/java \"$@\"");

    assertThat(run("get_jdk; get_jdk; \"$java_home/bin/java\" --version").orThrow())
        .contains(System.getProperty("java.version"));
    assertThat(directory.resolve("calls"))
        .content()
        .containsOnlyOnce("--override-channels --channel conda-forge openjdk=25");
    assertThat(directory.resolve("toolchain/jdk/lib/security/cacerts")).isNotEmptyFile();
  }

  @Test
  void aJdkThatDoesNotRunIsNotKept() throws IOException {
    condaWhoseJava("exit 127");

    Ran ran = run("get_jdk");

    assertThat(ran.exit()).isEqualTo(1);
    assertThat(ran.err()).contains("does not run on this system");
    assertThat(directory.resolve("toolchain")).isDirectoryNotContaining("glob:**/jdk*");
  }

  @Test
  void downloadsCanBeForbidden() {
    assertThat(run("SKEP_NO_DOWNLOAD=1; get_jdk").err())
        .contains("a JDK 25 is missing, and SKEP_NO_DOWNLOAD=1 prevents");
    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void aMirrorWithoutDebiansSignatureIsRefused() throws IOException {
    assumeTrue(Ran.isOnPath("apt-get"), "needs apt");
    Path suite = Files.createDirectories(directory.resolve("debian/dists/trixie"));
    Files.writeString(suite.resolve("Release"), "Suite: trixie\nComponents: main\n");

    Ran ran = run("SKEP_DEBIAN_MIRROR=file:$0/debian; apt_prepare $0/apt amd64 trixie");

    assertThat(ran.exit()).isEqualTo(1);
    assertThat(ran.err()).contains("is not signed");
  }

  @Test
  @Tag("exhaustive")
  void theJdkAndMavenFromAptRunOnThisSystem() {
    assumeTrue(Ran.isOnPath("apt-get"), "needs apt");

    String get = "get_jdk; get_maven; get_required_maven; ";
    assertThat(run(get + "JAVA_HOME=$java_home mvn -B -version").orThrow())
        .contains("Java version: 25", "Maven 3.10", "home: " + directory, "runtime: " + directory);
  }

  /** Puts a conda client on the PATH, whose JDK has a script in the place of java. */
  private void condaWhoseJava(String script) throws IOException {
    Path client = Files.createDirectory(directory.resolve("bin")).resolve("micromamba");
    Files.writeString(directory.resolve("java"), "#!/bin/sh\n" + script + "\n");
    Files.writeString(
        client,
        """
        #!/bin/sh
        echo "$*" >>%1$s/calls
        mkdir -p "$5/lib/jvm/lib/security"
        install -D %1$s/java "$5/lib/jvm/bin/java"
        """
            .formatted(directory));
    assertThat(client.toFile().setExecutable(true)).isTrue();
  }

  private Ran run(String script) {
    return Ran.of(
        Duration.ofMinutes(15), List.of("sh", "-c", LAUNCHER + script, directory.toString()));
  }
}
