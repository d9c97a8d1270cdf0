package io.skep.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.skep.testbed.Ran;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Installing the package makes apt remove nothing, and add no engine and no kernel. It once
 * replaced Docker CE. apt only simulates, with Debian's lists and stand-ins for Docker's packages.
 */
@Tag("exhaustive")
final class PackageRelationsTest {
  /** The relations of Docker's packages that concern others. */
  private static final String DOCKER_CE =
      """
      Package: docker-ce
      Version: 5:28.0.0-1
      Depends: containerd.io, docker-ce-cli
      Conflicts: docker (<< 1.5~), docker-engine, docker.io

      Package: docker-ce-cli
      Version: 5:28.0.0-1
      Conflicts: docker (<< 1.5~), docker-cli, docker-engine, docker.io

      Package: containerd.io
      Version: 1.7.25-1
      Provides: containerd, runc
      Conflicts: containerd, runc
      """;

  private static final String APT =
      """
      cd "$0"; mkdir -p lists/partial archives/partial skep/DEBIAN
      mirror=$(apt-get indextargets --format '$(REPO_URI)' --no-release-info | grep -v security | grep '/debian/$' | head -1)
      echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $mirror $1 main" >sources
      own() {
        apt-get -q -o Dir::Etc::SourceList=$PWD/sources -o Dir::Etc::SourceParts=/dev/null -o Dir::State::Lists=$PWD/lists \\
          -o Dir::Cache=$PWD -o Dir::State::status=$PWD/status -o APT::Sandbox::User=root -o APT::Install-Recommends=true \\
          -o Acquire::Check-Valid-Until=false -o Acquire::Languages=none "$@"
      }
      [ -e listed ] || { own update --error-on=any >&2; touch listed; }
      sed "s/@VERSION@/1/; s/@ARCH@/$(dpkg --print-architecture)/; s/@SIZE@/1/" control >skep/DEBIAN/control
      dpkg-deb --build skep skep.deb >&2
      own --simulate install ./skep.deb
      """;

  @TempDir Path folder;

  private List<String> changes(String suite, String control, String installed) throws IOException {
    Files.writeString(folder.resolve("control"), control);
    Files.writeString(
        folder.resolve("status"),
        installed.replace("Version:", "Status: install ok installed\nArchitecture: all\nVersion:"));
    return Ran.of(List.of("sh", "-ec", APT, "" + folder, suite))
        .orThrow()
        .lines()
        .filter(
            line ->
                line.matches("Remv .*|Inst (skep|docker|containerd|runc|linux-image|\\S*dkms).*"))
        .map(line -> line.replaceAll("(\\S+ \\S+).*", "$1"))
        .toList();
  }

  @ParameterizedTest
  @ValueSource(strings = {"bookworm", "trixie"})
  void aptChangesNoEngineAndNoKernel(String suite) throws IOException {
    assumeTrue(Ran.isOnPath("apt-get"), "needs apt");
    String control = Files.readString(Path.of("deploy/package/debian/control"));
    for (String installed : List.of(DOCKER_CE, "")) {
      assertThat(changes(suite, control, installed)).containsExactly("Inst skep");
    }
    String ofRelease4 =
        control.replaceAll("Provides: .*", "Recommends: docker-compose-plugin | docker-compose");
    assertThat(changes(suite, ofRelease4, DOCKER_CE)).contains("Remv docker-ce");
  }
}
