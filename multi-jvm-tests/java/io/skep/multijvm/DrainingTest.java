package io.skep.multijvm;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.testbed.DockerCli;
import io.skep.testbed.EngineHost;
import io.skep.testbed.EngineTest;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A connection that never ends delays no replacement of a service's last tasks, whatever stops
 * them. The grace period is longer than the tests wait.
 */
@EngineTest
@Tag("exhaustive")
final class DrainingTest {

  /** Answers a request only when the file /go exists. */
  private static final String SERVER =
      """
      mkdir -p /w/cgi-bin
      echo '#!/bin/sh
      touch /asked; until [ -e /go ]; do sleep 1; done; echo; echo answered' > /w/cgi-bin/wait
      chmod +x /w/cgi-bin/wait
      httpd -p 80 -h /w
      trap 'exit 0' TERM
      sleep 9999 & wait
      """;

  private static Swarm swarm;

  private final List<Process> clients = new ArrayList<>();

  private record Container(DockerCli engine, String id) {
    boolean has(String file) {
      return engine.run("exec", id, "test", "-e", file).exit() == 0;
    }
  }

  @BeforeAll
  static void start() {
    swarm = Swarm.start("drain", 2);
    docker("network create -d overlay back");
  }

  @AfterAll
  static void stop() {
    swarm.close();
  }

  @AfterEach
  void removeService() {
    docker("service rm web");
    docker("node update --availability active drain1");
    await().until(() -> containers().isEmpty());
  }

  private static String docker(String command) {
    return swarm.docker(0).ok(command.split(" "));
  }

  private static List<Container> containers() {
    return swarm.hosts().stream()
        .map(EngineHost::docker)
        .flatMap(engine -> engine.lines("ps", "-q").stream().map(id -> new Container(engine, id)))
        .toList();
  }

  /** Starts the service, and gives each of its containers a request. */
  private List<Container> busy(String options) {
    String create =
        "service create -q --name web --network back --stop-grace-period 1h --update-monitor 1s ";
    swarm
        .docker(0)
        .ok(
            Stream.concat(
                    Stream.of((create + options).split(" ")),
                    Stream.of("busybox", "sh", "-c", SERVER))
                .toArray(String[]::new));
    return busy();
  }

  private List<Container> busy() {
    List<Container> all = containers();
    assertThat(all).isNotEmpty();
    await()
        .until(
            () -> {
              for (EngineHost host : swarm.hosts()) {
                clients.add(
                    host.inside(List.of("curl", "-s", host.address() + ":9000/cgi-bin/wait"))
                        .start());
              }
              return all.stream().allMatch(each -> each.has("/asked"));
            });
    return all;
  }

  private static void awaitReplaced(List<Container> old, int count) {
    await()
        .untilAsserted(
            () -> assertThat(containers()).hasSize(count).doesNotContainAnyElementsOf(old));
  }

  /**
   * In the first case, a new task that served would let the second old one wait for its request.
   */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      -p 9000:80 --replicas 2 --update-parallelism 0 | service update -d --health-cmd false --health-start-period 1h web | 2
      -p mode=host,published=9000,target=80 | service update -d --force web | 1
      -p 9000:80 --replicas 2 | service scale -d web=0 | 0
      """)
  void theLastTasksStop(String options, String change, int after) {
    List<Container> old = busy(options);
    docker(change);
    awaitReplaced(old, after);
  }

  @Test
  void aSingleReplicaIsUpdatedAndRolledBack() {
    List<Container> first = busy("-p 9000:80");
    docker("service update -d --env-add A=b web");
    awaitReplaced(first, 1);
    List<Container> second = busy();
    docker("service rollback -d web");
    awaitReplaced(second, 1);
  }

  @Test
  void aSingleReplicaLeavesADrainedNode() {
    docker("node update --availability pause drain0");
    List<Container> old = busy("-p 9000:80");
    docker("node update --availability active drain0");
    docker("node update --availability drain drain1");
    await().until(() -> !old.containsAll(containers()));
  }

  @ParameterizedTest
  @ValueSource(strings = {"--update-order start-first", "--replicas 2"})
  void whileAnotherTaskServesLongRequestsAreAnswered(String options) throws IOException {
    List<Container> old = busy("-p 9000:80 " + options);
    docker("service update -d --force web");
    await().until(() -> !docker("service ps -q -f desired-state=shutdown web").isEmpty());
    await().during(Duration.ofSeconds(6)).until(() -> containers().containsAll(old));
    old.forEach(each -> each.engine().run("exec", each.id(), "touch", "/go"));
    awaitReplaced(old, old.size());
    for (Process client : clients) {
      assertThat(client.getInputStream().readAllBytes()).asString().contains("answered");
    }
  }
}
