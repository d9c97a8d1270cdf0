package io.skep.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.skep.testbed.ComposeTools;
import io.skep.testbed.EngineHost;
import io.skep.testbed.EngineTest;
import io.skep.testbed.Ran;
import io.skep.testbed.SkepDaemon;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Pipelines that build at the same time, fail or are interrupted each deploy their own image or
 * nothing. On a current engine they use buildx, and one case has containerd's image store.
 */
@EngineTest
@Tag("exhaustive")
final class BuildPipelinesTest {
  /** A build with HOLD waits for a connection, so that others can act in the meantime. */
  private static final String PROJECT =
      """
      mkdir -p /run/sshd /run/skep bin base app user/cli-plugins
      printf 'FROM busybox\\nARG RELEASE\\nRUN echo "$RELEASE" >/release' >base/Dockerfile
      printf 'FROM shop-base\\nARG HOLD\\nARG FAIL\\nRUN test -z "$FAIL" && { test -z "$HOLD" || nc -l -p $HOLD; }' >app/Dockerfile
      cat >compose.yaml <<'END'
      x-skep-format: compose
      services:
        base: {build: {context: base, args: [RELEASE]}, scale: 0}
        web:
          build: {context: app, network: host, args: [HOLD, FAIL], tags: ['shop:also']}
          depends_on: [base]
          command: sleep 999
          init: true
          restart: always
          deploy: {update_config: {monitor: 1ms}, rollback_config: {monitor: 1ms}}
      END
      """;

  /** The build of conda-forge does not know its version, for which Compose asks. */
  private static final String BUILDX =
      """
      cat >user/cli-plugins/docker-buildx <<END
      #!/bin/sh
      [ "\\$1" != docker-cli-plugin-metadata ] || exec echo '{"SchemaVersion":"0.1.0","Vendor":"Docker Inc.","Version":"v0.30.0"}'
      touch $PWD/used-buildx
      exec $(command -v docker-buildx) "\\$@"
      END
      chmod +x user/cli-plugins/docker-buildx
      """;

  private static final String CONTEXTS =
      """
      ln -sf "$SOCKET" /run/skep/skep.sock
      ssh-keygen -q -t ed25519 -N '' -f key
      echo "127.0.0.1 $(cat key.pub)" >known
      /usr/sbin/sshd -f /dev/null -h "$PWD/key" -o ListenAddress=127.0.0.1 -o StrictModes=no -o "AuthorizedKeysFile=$PWD/key.pub"
      printf '#!/bin/sh\\nexec /usr/bin/ssh -F none -i %s -o BatchMode=yes -o UserKnownHostsFile=%s "$@"' "$PWD/key" "$PWD/known" >bin/ssh
      chmod +x bin/ssh
      docker context create ssh --docker host=ssh://root@127.0.0.1
      skep access enable; skep access grant ann admin; skep access certificate ann --out ann
      docker context create tls --docker host=tcp://127.0.0.1:2376,ca=ann/ca.pem,cert=ann/cert.pem,key=ann/key.pem
      """;

  private static final String AWAIT_HOLD =
      " & until ss -ltn | grep -q :8399; do kill -0 $!; sleep 0.2; done; ";
  private static final String END_HOLD = "echo | busybox nc 127.0.0.1 8399; ";

  private EngineHost host;

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void eachPipelineDeploysItsOwnBuildOrNothing(boolean containerd) throws IOException {
    assumeTrue(Files.exists(Path.of("/usr/sbin/sshd")), "needs openssh-server");
    try (EngineHost started = EngineHost.start("pipelines")) {
      host = started;
      boolean isCurrent =
          host.docker().ok("version", "-f", "{{.Server.APIVersion}}").compareTo("1.50") >= 0;
      assumeTrue(isCurrent || !containerd, "containerd's store needs a current engine");
      if (containerd) {
        host.useContainerdStore();
      }
      Path settings =
          Files.writeString(
              host.folder().resolve("skep.conf"), "skep.tls.listen = \"127.0.0.1:2376\"");
      SkepDaemon daemon = SkepDaemon.start(host, "--config", settings.toString());
      daemon.docker().ok("swarm", "init", "--advertise-addr", "127.0.0.1");
      ok(
          "SOCKET="
              + daemon.uri().getPath()
              + "\n"
              + PROJECT
              + (isCurrent ? BUILDX : "")
              + CONTEXTS);

      ok("RELEASE=tls LC_ALL=C skep -c tls deploy -m \"$(printf 'gr\\303\\274n')\" --build shop");
      assertThat(ok("LC_ALL=C.UTF-8 skep api GET /skep/v1/deployments")).contains("grün");
      runs("tls");
      ok("RELEASE=ssh skep -c ssh deploy --build shop");
      runs("ssh");
      assertThat(Files.exists(host.folder().resolve("used-buildx"))).isEqualTo(isCurrent);
      assertThat(ok("RELEASE=ssh skep deploy --build shop")).contains("needs no change");
      othersDoNotDisturb();
      unreleasedBuildsStayOut();
      if (isCurrent) {
        otherTeamsDoNotGetTheImage();
      }
      aPrunedBuildIsRefused();
    }
  }

  private void othersDoNotDisturb() {
    String others =
        """
        skep deploy shop | grep 'needs no change'
        if RELEASE=failing FAIL=1 skep deploy --build shop; then exit 9; fi
        RELEASE=quick skep deploy --build shop
        """;
    ok(
        "RELEASE=slow HOLD=8399 skep deploy --build --wait shop"
            + AWAIT_HOLD
            + others
            + END_HOLD
            + "wait $!");
    runs("slow");
    assertThat(ok("docker run --rm --network none shop:also cat /release")).isEqualTo("slow\n");
  }

  private void unreleasedBuildsStayOut() {
    ok(
        "RELEASE=ended HOLD=8399 skep deploy --build shop"
            + AWAIT_HOLD
            + "kill $!; wait $! || true");
    assertThat(ok("skep deploy shop")).contains("needs no change");
    ok("RELEASE=undone skep deploy --build shop; RELEASE=undone skep deploy --build shop");
    ok("skep undo --yes --stack shop; RELEASE=undone skep deploy --build --dry-run shop");
    assertThat(ok("skep deploy shop")).contains("was rolled back", "needs no change");
    runs("slow");
    assertThat(ok("docker images")).doesNotContain("skep-build-");
    assertThat(ok("skep api GET /skep/v1/timeline"))
        .contains("shop")
        .doesNotContain("tagged", "build-session");
  }

  private void otherTeamsDoNotGetTheImage() {
    String script =
        """
        skep access role blog '*:service:team=blog' 'use:image:name=blog*' >&2; skep access grant bob blog >&2
        token=$(skep access token bob | head -1)
        pinned=$(docker service ls -f name=shop_web --format '{{.Image}}'); id=$(docker inspect -f '{{.Id}}' $pinned)
        try() {
          spec='{"Name":"b'$1'","Labels":{"team":"blog"},"TaskTemplate":{"RestartPolicy":{"Condition":"none"},"ContainerSpec":{"Args":["true"],'$2'}}}'
          SKEP_TOKEN=$token skep api POST /services/create -d "$spec" >/dev/null 2>&1 || { echo denied; return; }
          until docker service ps --format '{{.CurrentState}}' b$1 | grep -Eo '^(Rejected|Complete|Failed)'; do sleep 0.3; done
        }
        mounting() { try $1 '"Image":"busybox","Mounts":[{"Type":"image","Target":"/m","Source":"'$2'"}]'; }
        mounting 1 $pinned; mounting 2 $id; mounting 3 shop-web@$id; mounting 4 "${pinned%%-skep-*}-{{print \\`skep\\`}}-${pinned##*-}"
        try 5 '"Image":"shop-web@'$id'"'; try 6 '"Image":"'$pinned@$id'"'; mounting 7 busybox
        """;
    assertThat(ok(script).lines().toList())
        .zipSatisfy(
            List.of(
                "denied",
                "Rejected",
                "Rejected|Failed",
                "denied",
                "Rejected",
                "denied|Rejected",
                "Complete"),
            (outcome, wanted) -> assertThat(outcome).matches(wanted));
  }

  private void aPrunedBuildIsRefused() {
    ok("RELEASE=last skep deploy --build shop; docker container prune -f; docker image prune -af");
    Ran undo = on("skep undo --yes --stack shop");
    assertThat(undo.exit()).isOne();
    assertThat(undo.out()).contains("no node has the image shop-web:latest-skep-");
    ok(
        """
        docker service rollback -d shop_web
        until docker service inspect shop_web | grep -q 'a missing image'; do sleep 0.3; done
        old=$(docker ps -qf name=shop_web); docker -H $ENGINE kill $old
        for _ in $(seq 90); do [ -z "$(docker ps -qf name=shop_web | grep -v $old)" ] || exit 0; sleep 1; done
        docker service ps --no-trunc shop_web; docker images; skep why shop_web; exit 1
        """);
    runs("last");
  }

  private void runs(String release) {
    assertThat(ok("docker -H $ENGINE exec $(docker ps -qf name=shop_web) cat /release"))
        .isEqualTo(release + "\n");
  }

  private String ok(String script) {
    return on(script).orThrow();
  }

  private Ran on(String script) {
    String setting =
        """
        cd "$0"; unset SKEP_HOST DOCKER_HOST DOCKER_CONTEXT
        export PATH="$0/bin:$1" DOCKER_CONFIG="$0/user" SKEP_NO_BUILD=1 ENGINE="$2"
        docker() { case $1 in -H | context) command docker "$@" ;; *) command docker -H unix:///run/skep/skep.sock "$@" ;; esac; }
        """;
    String path = Path.of("").toAbsolutePath() + ":" + ComposeTools.path();
    return Ran.of(
        host.inside(
            List.of(
                "sh", "-ec", setting + script, "" + host.folder(), path, "" + host.engineUri())));
  }
}
