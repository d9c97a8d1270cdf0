package io.skep.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.skep.testbed.Ran;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which program the launcher starts. Java and Maven are scripts that print their arguments. */
final class LauncherTest {

  @TempDir Path home;

  @BeforeEach
  void copyTheLauncher() throws IOException {
    Ran.of(List.of("cp", "-R", "--parents", "skep", "deploy/launcher", home.toString())).orThrow();
    program("jdk/bin/java", "echo java \"$@\"");
    program("jdk/bin/javac", "");
    program("jdk/bin/mvn", "");
    Files.writeString(home.resolve("jdk/release"), "JAVA_VERSION=\"25\"\n");
  }

  @ParameterizedTest
  @CsvSource({
    "help, io.skep.cli.Main --help",
    "help access grant, io.skep.cli.Main access grant --help",
    "help daemon, DaemonMain daemon --help",
    "help restore, DaemonMain restore --help",
    "help quickstart, Usage: skep quickstart",
    "help make-caches, Usage: skep make-caches",
    "chaos, io.skep.cli.Main chaos",
    "test, io.skep.cli.Main test"
  })
  void anInstalledSkepHasHelpAndNoCommandsForDevelopers(String command, String expected)
      throws IOException {
    Files.createFile(home.resolve("skep.jar"));

    assertThat(skep(command).orThrow()).contains(expected).doesNotContain("In this checkout");
  }

  @Test
  void helpInACheckoutNeedsNoBuild() throws IOException {
    makeCheckout();
    program("jdk/bin/mvn", "exit 1");

    assertThat(skep("help").orThrow()).contains("quickstart", "In this checkout", "try-upgrade");
    assertThat(skep("help simulate").orThrow()).contains("Simulate swarms");
  }

  @ParameterizedTest
  @CsvSource({
    "simulate --seeds 3, io.skep.simulation.Simulate --seeds 3",
    "bench PlacementBenchmark, org.openjdk.jmh.Main PlacementBenchmark",
    "bench-daemon, io.skep.bench.DaemonBench",
    "fuzz template 5, io.skep.fuzz.Fuzz template 5",
    "chaos --rounds 2, io.skep.multijvm.Chaos --rounds 2",
    "try-upgrade old/skep, io.skep.multijvm.Upgrade old/skep"
  })
  void aCheckoutHasTheCommandsForDevelopers(String command, String started) throws IOException {
    makeCheckout();
    Files.createFile(home.resolve("target/bench.classpath"));

    assertThat(skep(command).orThrow().strip()).endsWith(started);
  }

  @Test
  void aBuildThatFailsStartsNothingAndIsTriedAgain() throws IOException {
    makeCheckout();
    program("jdk/bin/mvn", "echo does not compile; exit 1");

    for (int attempt = 0; attempt < 2; attempt++) {
      Ran ran = skep("health");
      assertThat(ran.exit()).isEqualTo(1);
      assertThat(ran.err()).contains("does not compile", "the build failed");
    }
    assertThat(home.resolve("target/skep.jar")).doesNotExist();
  }

  @Test
  @Tag("integration")
  void aBuildWithSudoLeavesTheCheckoutToItsOwner() throws IOException {
    assumeTrue(System.getProperty("user.name").equals("root"), "needs root");
    makeCheckout();
    Ran.of(List.of("chown", "nobody", home.toString())).orThrow();

    skep("health").orThrow();

    assertThat(Files.getOwner(home.resolve("target/skep.jar")).getName()).isEqualTo("nobody");
    assertThat(Files.getOwner(home.resolve("target/run")).getName()).isEqualTo("nobody");
  }

  private void makeCheckout() throws IOException {
    Ran.of(List.of("cp", "-R", "--parents", "pom.xml", "deploy/checkout", home.toString()))
        .orThrow();
    Files.createDirectories(home.resolve("target/lib"));
  }

  private void program(String path, String script) throws IOException {
    Path file = home.resolve(path);
    Files.createDirectories(file.getParent());
    Files.writeString(file, "#!/bin/sh\n" + script + "\n");
    assertThat(file.toFile().setExecutable(true)).isTrue();
  }

  private Ran skep(String words) {
    ProcessBuilder command = new ProcessBuilder(home.resolve("skep").toString());
    command.command().addAll(List.of(words.split(" ")));
    command.environment().remove("SKEP_NO_BUILD");
    command.environment().put("JAVA_HOME", home + "/jdk");
    command.environment().put("PATH", home + "/jdk/bin:" + System.getenv("PATH"));
    return Ran.of(command);
  }
}
