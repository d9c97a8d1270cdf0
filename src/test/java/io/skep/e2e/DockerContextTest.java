package io.skep.e2e;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.skep.testbed.EngineHost;
import io.skep.testbed.EngineTest;
import io.skep.testbed.Ran;
import io.skep.testbed.SkepDaemon;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** After {@code skep context}, a plain docker command and clients by SSH reach the swarm. */
@EngineTest
@Tag("exhaustive")
final class DockerContextTest {
  /**
   * A server on the host's loopback, and settings by which ssh uses no file of this machine's user.
   */
  private static final String SSH =
      """
      mkdir -p /run/sshd bin
      ssh-keygen -q -t ed25519 -N '' -f key
      echo "127.0.0.1 $(cat key.pub)" >known
      /usr/sbin/sshd -f /dev/null -h "$PWD/key" -o ListenAddress=127.0.0.1 -o StrictModes=no \\
        -o "AuthorizedKeysFile=$PWD/key.pub" -o "SetEnv=DOCKER_CONFIG=$DOCKER_CONFIG"
      printf '#!/bin/sh\\nexec /usr/bin/ssh -F none -i key -o UserKnownHostsFile=known "$@"' >bin/ssh
      chmod +x bin/ssh
      """;

  @Test
  void oneStepServesAllWaysIn() {
    assumeTrue(Files.exists(Path.of("/usr/sbin/sshd")), "needs openssh-server");
    try (EngineHost host = EngineHost.start("ssh")) {
      SkepDaemon daemon = SkepDaemon.start(host);
      daemon.docker().ok("swarm", "init", "--advertise-addr", "127.0.0.1");
      on(host, SSH).orThrow();
      String client = "docker --config client ";
      String remote = client + "-H ssh://127.0.0.1 ";
      String step = "SKEP_NO_BUILD=1 " + Path.of("skep").toAbsolutePath() + " context --host ";
      assertThat(on(host, remote + "node ls").err()).contains("not a swarm manager");
      assertThat(on(host, step + host.engineUri()).err()).contains("is a Docker Engine");

      on(host, step + daemon.uri()).orThrow();
      on(host, step + daemon.uri()).orThrow();

      assertThat(on(host, "docker node ls").orThrow()).contains("Leader");
      assertThat(on(host, remote + "node ls").orThrow()).contains("Leader");
      assertThat(on(host, "echo in | " + remote + "run --rm -i busybox cat").orThrow())
          .isEqualTo("in\n");
      on(host, client + "context create far --docker host=ssh://127.0.0.1").orThrow();
      assertThat(on(host, client + "--context far node ls").orThrow()).contains("Leader");
    }
  }

  @Test
  void withTheDefaultsOf030ACommandStaysWithItsDaemonWhileThatIsDown() {
    try (EngineHost host = EngineHost.start("old")) {
      SkepDaemon daemon = SkepDaemon.start(host);
      daemon.docker().ok("swarm", "init", "--advertise-addr", "127.0.0.1");
      Path files = Path.of(daemon.uri().getPath()).getParent();
      on(host, "mkdir -p /run/skep; ln -s %s/skep.sock %1$s/no-contexts /run/skep".formatted(files))
          .orThrow();
      on(host, "docker context create far --docker host=unix:///run/far.sock").orThrow();
      on(host, "docker context use far").orThrow();
      String command = "SKEP_NO_BUILD=1 " + Path.of("skep").toAbsolutePath() + " log";
      assertThat(on(host, command).err()).contains("/run/far.sock");

      daemon.skep("upgrade", "defaults", "--of", "0.3.0", "--yes").orThrow();
      await().untilAsserted(() -> assertThat(on(host, command).err()).isEmpty());
      daemon.stop();

      assertThat(on(host, command).err()).contains("/run/skep/skep.sock").doesNotContain("far");
    }
  }

  private static Ran on(EngineHost host, String script) {
    String setting =
        "cd $0; unset DOCKER_HOST DOCKER_CONTEXT; export PATH=$0/bin:$PATH DOCKER_CONFIG=$0/user\n";
    return Ran.of(host.inside(List.of("sh", "-ec", setting + script, host.folder().toString())));
  }
}
