package io.skep.e2e;

import static io.skep.e2e.SocketClient.MOUNT;
import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.testbed.EngineHost;
import io.skep.testbed.EngineTest;
import io.skep.testbed.Ran;
import io.skep.testbed.SkepDaemon;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A service that mounts Docker's socket talks to the swarm, also after the daemon's restart. */
@EngineTest
final class MountedSocketTest {
  private static final String NODES = "docker node ls";
  private static EngineHost host;
  private static SkepDaemon daemon;
  private static SocketClient proxy;
  private static SocketClient viewer;

  @BeforeAll
  static void start() {
    host = EngineHost.start("sockets");
    daemon = SkepDaemon.start(host);
    daemon.docker().ok("swarm", "init", "--advertise-addr", "127.0.0.1");
    proxy = create("proxy", MOUNT + ",ro --read-only");
    viewer = create("viewer", MOUNT + " --user 65534 --label io.skep.socket.role=viewer");
  }

  @AfterAll
  static void stop() {
    host.close();
  }

  private static SocketClient create(String name, String options) {
    return SocketClient.create(daemon, host, name, options);
  }

  private static String onHost(String script) {
    return Ran.of(host.inside(List.of("sh", "-ec", script))).orThrow().strip();
  }

  @Test
  void theTaskActsUnderItsOwnNameAndItsSpecStaysAsWritten() {
    proxy.run("echo x | docker config create by-task -").orThrow();
    assertThat(daemon.skep("log", "--json").orThrow()).contains("task:" + proxy.task());
    assertThat(daemon.docker().ok("service", "inspect", "proxy"))
        .contains("\"Source\": \"/var/run/docker.sock\"")
        .doesNotContain("task.sock");
  }

  @Test
  void streamsPassInBothDirections() {
    assertThat(proxy.run("echo there | docker exec -i " + viewer.task() + " cat").orThrow())
        .isEqualTo("there\n");
    viewer.soonSays("docker events --since 1 --until 0s -f type=service", "service create");
  }

  @Test
  void aRoleLimitsTheTaskWithoutAccessControl() {
    assertThat(viewer.run("docker service ls && docker ps").orThrow()).contains(proxy.task());
    assertThat(viewer.run("docker service update -d --label-rm io.skep.socket.role viewer").err())
        .contains("task:" + viewer.task() + " lacks update:service");
    assertThat(viewer.run("docker run busybox true").err()).contains("lacks create:container");
    assertThat(viewer.run("docker swarm join-token -q worker").out()).doesNotContain("SWMTKN");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "--label-add=io.skep.socket.role=veiwer | veiwer (expected: one of [admin, operator, viewer])",
        "--label-add=io.skep.socket.role= | (expected: one of [admin, operator, viewer])",
        "--label-add=io.skep.socket=viewer | viewer (expected: swarm or engine",
        "--label-add=io.skep.socket=engine | which knows no roles",
        "--label-add=io.skep.socket-role=viewer | label: io.skep.socket-role (expected:",
        "--container-label-add=io.skep.socket.role=admin | (expected: viewer, as on the service)",
      })
  void labelsThatWouldNotHoldAreRefused(String option, String message) {
    assertThat(daemon.docker().run("service", "update", "-d", option, "viewer").err())
        .contains(message);
  }

  @Test
  void aChangedLabelReplacesTheTask() {
    SocketClient plain = create("plain", MOUNT + " --label io.skep.socket=engine");
    plain.soonSays(NODES, "This node is not a swarm manager");
    daemon.docker().ok("service", "update", "-d", "--label-rm", "io.skep.socket", "plain");
    plain.soonSays(NODES, "Leader");
    String id = plain.task().substring("plain.1.".length());
    assertThat(onHost("find /run/skep")).contains(id);
    daemon.docker().ok("service", "rm", "plain");
    await().until(() -> !onHost("ls /run/skep/*.sockets").contains(id));
  }

  @Test
  void usersNeedTheGroupOfTheEnginesSocket() {
    onHost("chgrp 4711 " + host.engineUri().getPath());
    SocketClient member = create("member", MOUNT + " --user 1000 --group 4711");
    SocketClient other = create("other", MOUNT + " --user 1000");
    member.soonSays(NODES, "Leader");
    other.soonSays(NODES, "permission denied");
    daemon.docker().ok("service", "rm", "member", "other");
  }

  @Test
  void socketsWorkAgainInTheSameContainersAfterACrash() {
    onHost(
        "cd /run; rm -f docker.sock; touch docker.sock; mount --bind "
            + host.engineUri().getPath()
            + " docker.sock");
    SocketClient own =
        create(
            "own",
            "-e DOCKER_HOST=unix:///s --mount type=bind,dst=/s,src=" + daemon.uri().getPath());
    SocketClient directory = create("directory", "--mount type=bind,ro,src=/var/run,dst=/var/run");
    surviveRestart(daemon::kill9, List.of(proxy, viewer, own, directory));
    daemon.docker().ok("service", "rm", "own", "directory");
  }

  @Test
  void aContainerToWhichATaskPassesTheSocketActsInItsNameAndOutlivesIt() {
    SocketClient runner = create("runner", MOUNT);
    String task = runner.task();
    String run = "docker run " + SocketClient.programs() + " ";
    String bind = "-v /var/run/docker.sock:/var/run/docker.sock";
    assertThat(runner.run(run + "--rm " + MOUNT + " busybox " + NODES).orThrow())
        .contains("Leader");
    assertThat(
            runner.run(run + "--rm -l io.skep.socket=engine " + bind + " busybox " + NODES).err())
        .contains("not a swarm manager");
    runner.run(run + "-d --name job " + bind + " busybox /bin/sleep 10000").orThrow();
    daemon.docker().ok("service", "rm", "runner");
    await()
        .until(
            () -> !onHost("ls /run/skep/*.sockets").contains(task.substring("runner.1.".length())));
    assertThat(inPlain("job", NODES).out()).contains("Leader");

    daemon.kill9();
    daemon.restart();
    await().until(() -> inPlain("job", "echo x | docker config create by-job -").exit() == 0);
    assertThat(daemon.skep("log", "--json").orThrow()).contains("task:" + task);

    host.docker().ok("rm", "-f", "job");
    create("next", MOUNT).task();
    daemon.docker().ok("service", "rm", "next");
    await().until(() -> onHost("ls /run/skep/passed").isEmpty());
  }

  private static Ran inPlain(String container, String script) {
    return host.docker().run("exec", container, "/bin/sh", "-c", script);
  }

  @Test
  @Tag("exhaustive")
  void socketsWorkAgainInTheSameContainersAfterEachStop() {
    surviveRestart(
        () -> {
          daemon.stop();
          // For a copy, as for a start, the engine needs the sources of all mounts.
          host.docker().ok("cp", proxy.task() + ":/etc/passwd", "-");
        },
        List.of(proxy, viewer));
    surviveRestart(daemon::stop, List.of(proxy, viewer));
  }

  private static void surviveRestart(Runnable end, List<SocketClient> clients) {
    List<String> tasks = clients.stream().map(SocketClient::task).toList();
    end.run();
    daemon.restart();
    clients.forEach(client -> client.soonSays(NODES, "Leader"));
    assertThat(clients.stream().map(SocketClient::task)).isEqualTo(tasks);
    assertThat(proxy.run("grep docker.sock /proc/mounts").orThrow())
        .hasLineCount(1)
        .contains(" ro,");
    assertThat(viewer.run("docker service rm proxy").err()).contains("lacks delete:service");
  }

  @Test
  @Tag("exhaustive")
  void newTasksHaveTheirSocketsAfterRestartsOfEngineAndHost() {
    host.stopEngine();
    host.startEngine();
    proxy.soonSays(NODES, "Leader");
    host.powerOff();
    host.powerOn();
    daemon.restart();
    proxy.soonSays(NODES, "Leader");
    viewer.soonSays("docker service rm proxy", "lacks delete:service");
  }

  @Test
  @Tag("exhaustive")
  void plainContainersThatMountASocketStartAgainAfterAReboot() throws IOException {
    String run = "docker run -d --restart always " + SocketClient.programs() + " --name ";
    String sleep = " busybox /bin/sleep 10000";
    String own = daemon.uri().getPath();
    proxy.run(run + "child -v /run/docker.sock:/run/docker.sock" + sleep).orThrow();
    proxy.run(run + "short -v " + own + ":/run/docker.sock" + sleep).orThrow();
    proxy.run(run + "long --mount type=bind,dst=/run/docker.sock,src=" + own + sleep).orThrow();
    host.powerOff();
    Files.delete(Path.of(own)); // Usually it is in /run, which is in memory.
    host.powerOn();
    daemon.restart();
    for (String name : List.of("child", "short", "long")) {
      await().until(() -> inPlain(name, "docker -H unix:///run/docker.sock node ls").exit() == 0);
      host.docker().ok("rm", "-f", name);
    }
  }
}
