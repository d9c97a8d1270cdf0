package io.skep.e2e;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.testbed.EngineHost;
import io.skep.testbed.EngineTest;
import io.skep.testbed.Ran;
import io.skep.testbed.ShellSession;
import io.skep.testbed.SkepDaemon;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code skep run} on one host with a real engine. */
@EngineTest
final class RunTest {
  private static final String STACK =
      """
      version: "3.8"
      services:
        web:
          image: busybox
          entrypoint: [env, ENTERED=yes]
          command: sleep 9999
          hostname: front
          stop_grace_period: 1s
          environment: {WHO: "{{.Service.Name}}.{{.Task.Slot}}"}
          labels: {traefik.enable: "true"}
          secrets: [word]
          configs: [page]
          networks: {default: {aliases: [www]}}
          ports: [{target: 80, published: 8080, mode: host}]
          deploy: {labels: {team: a}}
      secrets: {word: {file: word}}
      configs: {page: {file: word}}
      """;
  private static final String DEPLOY =
      "docker stack deploy --prune --resolve-image never -c shop.yaml ";
  private static final String CREATE = "docker service create -d --no-resolve-image --name ";

  @TempDir static Path folder;
  private static EngineHost host;
  private static SkepDaemon daemon;

  @BeforeAll
  static void start() throws IOException {
    host = EngineHost.start("run");
    daemon = SkepDaemon.start(host);
    Files.writeString(folder.resolve("word"), "sesame\n");
    Files.writeString(folder.resolve("shop.yaml"), STACK);
    ok("docker swarm init --advertise-addr 127.0.0.1 && " + DEPLOY + "shop");
    await().until(() -> ok("docker service ls").contains("1/1"));
  }

  @AfterAll
  static void stop() {
    daemon.close();
    host.close();
  }

  @Test
  void aCommandThatEndsAtOnceGivesItsOutputAndExitCodeAndIsRecorded() {
    Ran ran =
        shell(
            "echo in | skep run -e 'T={{x}}' shop_web -- sh -c"
                + " 'cat - /run/secrets/word /page; echo $WHO $T $0 $ENTERED; echo no >&2; exit 7' @word");
    assertThat(ran.out()).as("%s", ran).isEqualTo("in\nsesame\nsesame\nshop_web.1 {{x}} @word\n");
    assertThat(ran.err()).endsWith("no\n");
    assertThat(ran.exit()).isEqualTo(7);
    assertThat(ok("skep log --service shop_web"))
        .containsPattern("root .*run: sh -c .*exit 7.*env T")
        .contains("exit code 7");
    awaitNoContainer();
  }

  @Test
  void aTerminalIsRawFollowsItsSizeAndIsRestored() throws IOException {
    String script =
        "tty >tty; stty rows 31 cols 99; stty -g >before; skep run shop_web -- sh; echo code $?; stty -g | cmp - before";
    try (ShellSession user = open("script -qec '" + script + "' /dev/null")) {
      user.see("#");
      // The loop is a job of its own: an interactive shell goes on if Ctrl-C hits an ending child.
      user.type("sh -c 'trap exit INT; while :; do stty size; sleep 0.2; done'\r");
      user.see("31 99");
      ok("stty -F $(cat tty) rows 40 cols 120");
      user.see("40 120");
      user.type("\003");
      user.see("^C");
      user.type("exit 5\r");
      user.see("code 5");
      assertThat(user.exit()).isZero();
    }
  }

  @Test
  void itIsNoReplicaAndGoesWithItsClient() throws IOException {
    String lookUp =
        "for n in tasks.shop_web www front; do nslookup -type=a $n | grep 'Address: 10'; done";
    String inReplica = "docker exec shop_web.1 sh -c \"" + lookUp.replace("$", "\\$") + "\"";
    String names = await().until(() -> shell(inReplica).out(), all -> all.lines().count() == 3);
    try (ShellSession user = open("exec skep run shop_web -- sh")) {
      user.type("echo up\n");
      user.see("up");
      ok(DEPLOY + "shop");
      user.type("echo begin; " + lookUp + "; echo end; sleep 9999\n");
      user.see("begin\n" + names + "end");
      assertThat(ok("docker service ps shop_web; docker stack ps shop").lines()).hasSize(4);
      assertThat(ok("docker container inspect shop_web.run.1"))
          .contains("\"NONE\"")
          .doesNotContain("traefik", "\"8080\"", "\"www\"");
    }
    awaitNoContainer();
  }

  @Test
  @Tag("exhaustive")
  void whatCannotRunSaysWhy() {
    ok(CREATE + "far --replicas 0 --constraint node.labels.no==1 busybox");
    ok(CREATE + "lost --replicas 0 127.0.0.1:1/lost");
    fails("skep run far -- true", 125, "no suitable node (scheduling constraints");
    fails("skep run lost -- true", 125, "Cannot pull 127.0.0.1:1/lost");
    fails("skep run none -- true", 125, "service none not found");
    fails("skep run shop_web.2 -- true", 125, "slot: 2 (expected: 1 to 1)");
    fails("skep run -u stranger shop_web -- true", 125, "stranger");
    fails("skep run shop_web -- nonsense", 127, "nonsense");
    fails("skep run shop_web ls -d", 1, "expected: -- before the command");
    fails("skep run shop_web -- echo x >/dev/full", 125, "cannot write the output");
    awaitNoContainer();
  }

  @Test
  @Tag("exhaustive")
  void anyServiceWillDoWhateverItsOwnTasksDo() {
    ok(CREATE + "job --mode replicated-job --mount src=kept,dst=/data busybox true");
    ok(CREATE + "crash --mode global --health-cmd false --health-interval 1ms busybox false");
    assertThat(ok("skep run job -- touch /data/x && skep run -w /data job ls")).isEqualTo("x\n");
    assertThat(ok("skep run -u 12 crash -- sh -c 'sleep 1; id -u'")).isEqualTo("12\n");
    assertThat(ok("skep run --with-entrypoint shop_web -- env")).contains("ENTERED=yes");
    assertThat(ok("LC_ALL=C skep run job -- echo $(printf '\\303\\244')")).isEqualTo("ä\n");
    assertThat(
            ok("c=$(skep run -d job -- sh -c 'echo late; exit 4'); docker wait $c; docker logs $c"))
        .isEqualTo("4\nlate\n");
    ok("docker service rm job crash");
    awaitNoContainer();
  }

  @Test
  @Tag("exhaustive")
  void aSignalOrTheRemovalOfItsStackEndsIt() throws IOException {
    ok(DEPLOY + "other");
    String waits =
        "exec skep run other_web -- sh -c 'trap \"echo bye; exit\" TERM; echo up; while :; do sleep 0.1; done'";
    try (ShellSession first = open(waits);
        ShellSession second = open(waits)) {
      first.see("up");
      second.see("up");
      first.terminate();
      first.see("bye");
      assertThat(first.exit()).isZero();
      ok("docker stack rm other");
      second.see("its service was removed");
      assertThat(second.exit()).isEqualTo(125);
    }
    awaitNoContainer();
    await().until(() -> !ok("docker network ls").contains("other"));
  }

  private static void fails(String script, int exit, String words) {
    Ran ran = shell(script);
    assertThat(ran.err()).as("%s", ran).contains(words);
    assertThat(ran.exit()).as("%s", ran).isEqualTo(exit);
  }

  private static void awaitNoContainer() {
    await().until(() -> ok("docker ps -aqf label=io.skep.run").isEmpty());
  }

  private static ShellSession open(String script) throws IOException {
    return new ShellSession(daemon, folder, script);
  }

  private static String ok(String script) {
    return shell(script).orThrow();
  }

  private static Ran shell(String script) {
    return ShellSession.run(daemon, folder, script);
  }
}
