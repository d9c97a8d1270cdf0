package io.skep.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.skep.testbed.ComposeTools;
import io.skep.testbed.EngineHost;
import io.skep.testbed.EngineTest;
import io.skep.testbed.Ran;
import io.skep.testbed.SkepDaemon;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The skep command reaches its swarm through a real SSH server, with one login a command. */
@EngineTest
@Tag("exhaustive")
final class SshClientTest {
  /** The user's docker on the server leads to the plain engine, as after an installation. */
  private static final String SETUP =
      """
      mkdir -p /run/sshd /run/skep bin app
      ln -sf "$SOCKET" /run/skep/skep.sock
      ssh-keygen -q -t ed25519 -N '' -f key
      echo "127.0.0.1 $(cat key.pub)" >known
      /usr/sbin/sshd -f /dev/null -h "$PWD/key" -E "$PWD/sshd.log" -o ListenAddress=127.0.0.1 \\
        -o StrictModes=no -o "AuthorizedKeysFile=$PWD/key.pub" -o "SetEnv=DOCKER_HOST=$ENGINE"
      printf '#!/bin/sh\\nexec /usr/bin/ssh -F none -i %s -o BatchMode=yes -o UserKnownHostsFile=%s "$@"' \\
        "$PWD/key" "$PWD/known" >bin/ssh
      chmod +x bin/ssh
      docker context create prod --docker host=ssh://root@127.0.0.1
      docker context use prod
      printf 'FROM busybox\\nARG RELEASE\\nRUN test "$RELEASE" != bad && echo "$RELEASE" >/release' >app/Dockerfile
      echo 'services: {web: {build: {context: app, args: [RELEASE]}, command: sleep 999, init: true}}' >compose.yaml
      """;

  private static final String RUNNING = "skep run -n shop_web -- cat /release";

  @Test
  void fromSourceToARunningService() {
    assumeTrue(Files.exists(Path.of("/usr/sbin/sshd")), "needs openssh-server");
    try (EngineHost host = EngineHost.start("ssh-client")) {
      SkepDaemon daemon = SkepDaemon.start(host);
      daemon.docker().ok("swarm", "init", "--advertise-addr", "127.0.0.1");
      String engine = host.engineUri().toString();
      on(host, "SOCKET=" + daemon.uri().getPath() + " ENGINE=" + engine + "\n" + SETUP).orThrow();

      Ran unbuilt = on(host, "skep deploy shop");
      assertThat(unbuilt.exit()).isEqualTo(1);
      assertThat(unbuilt.out() + unbuilt.err()).containsPattern("shop-web.*--build");

      assertThat(on(host, "RELEASE=1 skep deploy --build --json shop").orThrow())
          .matches("(?s)\\{.*\"state\" : \"succeeded\".*}\n");
      assertThat(on(host, "grep -c Accepted sshd.log").orThrow()).isEqualTo("2\n");
      assertThat(on(host, "echo in | skep -c prod run shop_web -- cat - /release").orThrow())
          .isEqualTo("in\n1\n");

      assertThat(on(host, "RELEASE=bad skep deploy --build shop").exit()).isEqualTo(1);
      assertThat(on(host, "RELEASE=2 skep deploy --build --dry-run shop").orThrow())
          .contains("update service shop_web");
      assertThat(on(host, "skep deploy shop").orThrow()).contains("needs no change");
      String declined = "echo n | RELEASE=2 script -qc 'skep deploy --build shop' /dev/null";
      assertThat(on(host, declined).orThrow()).contains("Deploy?", "nothing was changed");
      assertThat(on(host, "skep deploy shop").orThrow()).contains("needs no change");
      on(host, "RELEASE=2 skep deploy --build shop").orThrow();
      assertThat(on(host, RUNNING).orThrow()).isEqualTo("2\n");

      on(host, "RELEASE=undone skep deploy --build shop; skep undo --yes --stack shop").orThrow();
      assertThat(on(host, "skep deploy shop").orThrow())
          .contains("was rolled back", "needs no change");

      theDashboardIsForwarded(host);
      assertThat(on(host, "skep ps -H ssh://127.0.0.1" + host.engineUri().getPath()).err())
          .contains("a Docker Engine answers there, not Skep");
      assertThat(on(host, "skep ps -H ssh://nobody@127.0.0.1").err()).contains("Permission denied");
      assertThat(on(host, ": >known; skep ps").err()).contains("Host key verification failed");
      assertThat(on(host, "cat /proc/[0-9]*/comm || true").orThrow().lines())
          .contains("sshd")
          .doesNotContain("ssh");
    }
  }

  private static void theDashboardIsForwarded(EngineHost host) {
    String script =
        """
        mkfifo link
        skep ui --port 8377 >link &
        read -r url <link
        echo "$url"
        skep api -H 127.0.0.1:8377 GET /ui/
        skep api -H 127.0.0.1:8377 GET /services || echo refused without the link
        kill $!
        wait
        """;
    assertThat(on(host, script).orThrow())
        .startsWith("http://127.0.0.1:8377/ui/#link=")
        .contains("<!doctype html>", "refused without the link");
  }

  private static Ran on(EngineHost host, String script) {
    String setting =
        """
        cd "$0"; unset SKEP_HOST DOCKER_HOST DOCKER_CONTEXT
        export PATH="$0/bin:$1" DOCKER_CONFIG="$0/user" SKEP_NO_BUILD=1
        """;
    String path = Path.of("").toAbsolutePath() + ":" + ComposeTools.path();
    return Ran.of(
        host.inside(List.of("sh", "-ec", setting + script, host.folder().toString(), path)));
  }
}
