package io.skep.multijvm;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.testbed.DockerCli;
import io.skep.testbed.EngineTest;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Publishes ports of tasks on a worker, with real engines. */
@EngineTest
@Tag("exhaustive")
final class PublishedPortsTest {
  private static final String LABEL = "io.skep.publish.address";

  private static Swarm swarm;
  private static DockerCli docker;

  @BeforeAll
  static void start() {
    swarm = Swarm.start("ports", 2);
    docker = swarm.docker(0);
    docker.ok("network", "create", "-d", "overlay", "back");
    for (int host = 0; host < 2; host++) {
      swarm.run(
          host,
          """
          device=$(ip -o addr show to %s | cut -d' ' -f2)
          ip addr add 2001:db8::%d/64 dev $device nodad
          ip addr add 2001:db8::1%d/64 dev $device nodad preferred_lft 0
          """
              .formatted(swarm.host(host).address(), host + 1, host + 1));
    }
  }

  @AfterAll
  static void end() {
    swarm.close();
  }

  private static void create(String name, int port, String options) {
    List<String> command = new ArrayList<>(List.of("service", "create", "-d", "--name", name));
    command.addAll(List.of("--no-resolve-image", "--constraint", "node.role==worker"));
    command.addAll(List.of(options.split(" ", -1)));
    String web = "echo hello > /tmp/index.html; httpd -h /tmp -p " + port;
    command.addAll(
        List.of("busybox", "sh", "-c", "trap exit TERM; " + web + "; sleep 9999 & wait"));
    docker.ok(command.toArray(String[]::new));
  }

  private static boolean answers(int from, String address, int port) {
    String ask = "curl -gs --noproxy '*' -m 3 http://%s:%d/".formatted(address, port);
    return swarm.run(from, ask).out().contains("hello");
  }

  @Test
  void limitsFollowUpdatesAndRollbacks() {
    String worker = swarm.host(1).address();
    create(
        "db",
        80,
        "--network back -p 8080:80 -p mode=host,published=8081,target=80 -l "
            + LABEL
            + "=127.0.0.1");
    await().until(() -> answers(0, "127.0.0.1", 8080) && answers(1, "127.0.0.1", 8081));
    assertThat(answers(0, worker, 8080) || answers(0, worker, 8081)).isFalse();
    assertThat(swarm.daemon(0).skep("net", "trace", "outside", ":8080").out())
        .contains("within 127.0.0.1", "the port leads to tasks on");

    docker.ok("service", "update", "-d", "--label-add", LABEL + "=" + worker + "/24", "db");
    await().until(() -> answers(0, worker, 8080) && answers(0, worker, 8081));
    assertThat(answers(1, "127.0.0.1", 8080) || answers(1, "127.0.0.1", 8081)).isFalse();

    docker.ok("service", "rollback", "-d", "db");
    await().until(() -> answers(1, "127.0.0.1", 8080) && answers(1, "127.0.0.1", 8081));
    assertThat(answers(0, worker, 8080) || answers(0, worker, 8081)).isFalse();
  }

  @Test
  void bothBridgesTakeIpv6AndPort53() {
    create("names", 53, "--network back -p 53:53");
    create("alone", 80, "-p 8082:80");
    for (int port : List.of(53, 8082)) {
      await().until(() -> answers(0, "[2001:db8::2]", port) && answers(0, "[2001:db8::11]", port));
    }
    DockerCli engine = swarm.host(1).docker();
    String task = engine.ok("ps", "-q", "--filter", "name=names");
    String own = "http://" + swarm.host(1).address() + ":53/";
    await()
        .until(
            () ->
                engine
                    .run("exec", task, "timeout", "3", "wget", "-qO-", own)
                    .out()
                    .contains("hello"));
  }

  @Test
  void severalTasksServeTenThousandPorts() {
    create("range", 25_000, "--replicas 8 -p 10001-20000:20001-30000");
    await().until(() -> docker.ok("service", "ls", "--filter", "name=range").contains("8/8"));
    await().until(() -> answers(0, "127.0.0.1", 15_000));
  }
}
