package io.skep.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.skep.testbed.Ran;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The apt repository with empty packages. The step "apt" installs and upgrades real ones. */
@Tag("integration")
final class AptRepositoryTest {
  private static final String TOOLS =
      """
      export GNUPGHOME=$PWD APT_CONFIG=$PWD/apt.conf LC_ALL=C
      publish() { "$0" "$@"; }
      deb() {
        mkdir -pm 755 tree/DEBIAN
        printf 'Package: skep\\nVersion: %s\\nArchitecture: %s\\nMaintainer: a\\nDescription: a%s\\n' "$@" >tree/DEBIAN/control
        dpkg-deb --build tree "skep_$1_$2.deb" >/dev/null
      }
      """;

  @TempDir Path folder;

  private Ran sh(String script) {
    String program = Path.of("deploy/package/apt-repository.sh").toAbsolutePath().toString();
    return Ran.of(
        new ProcessBuilder("bash", "-ec", TOOLS + script, program).directory(folder.toFile()));
  }

  @BeforeEach
  void publishOneVersion() {
    assumeTrue(Files.exists(Path.of("/usr/bin/apt-ftparchive")), "needs apt-utils");
    sh("""
        for name in ours other; do gpg --batch --passphrase '' --quick-generate-key $name ed25519; done
        deb 1 amd64; publish ours repository skep_1_amd64.deb
        mkdir -p host/etc/apt host/var/{lib/apt/lists,cache/apt}
        echo "Dir \\"$PWD/host\\"; APT::Architecture amd64; APT::Architectures amd64; APT::Sandbox::User root;" >apt.conf
        echo "deb [signed-by=$PWD/repository/skep.gpg] copy:$PWD/repository stable main" >host/etc/apt/sources.list
        """)
        .orThrow();
  }

  @AfterEach
  void stopTheAgent() {
    sh("gpgconf --kill all");
  }

  @Test
  void aptSeesEveryVersionForItsArchitectureAndNoSecretIsPublished() {
    sh("""
        { printf '\\xef\\xbb\\xbf'; gpg --armor --export-secret-keys ours | sed 's/$/\\r/'; } >'my key'
        deb 2 amd64; deb 3 arm64; publish 'my key' repository skep_[23]_*
        apt-get update --error-on=any
        """)
        .orThrow();
    assertThat(sh("apt-cache madison skep | awk '{print $3}'").orThrow().lines())
        .containsExactly("2", "1");
    assertThat(sh("gpg --list-packets repository/skep.gpg").orThrow())
        .contains("public key")
        .doesNotContain("secret");
  }

  @Test
  void aptRefusesAChangedIndex() {
    assertThat(
            sh("sed -i s/Label:/Label:x/ repository/dists/stable/InRelease; apt-get update").err())
        .contains("is not signed");
  }

  @Test
  void whatWouldHarmARepositoryIsRefused() {
    sh("cp -R repository before; gpg --export ours >public; deb 1 amd64 changed").orThrow();
    assertThat(sh("publish nobody repository").err()).contains("nobody has 0 secret keys");
    assertThat(sh("publish public repository").err()).contains("public has 0 secret keys");
    assertThat(sh("publish other repository skep_1_*").err()).contains("which hosts trust");
    assertThat(sh("publish ours repository skep_1_*").err()).contains("has other content");
    assertThat(sh("publish ours host skep_1_*").err()).contains("has other files");
    assertThat(sh("diff -r before repository").exit()).isZero();
  }
}
