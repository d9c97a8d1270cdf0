package io.skep.multijvm.names;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.testbed.DockerCli;
import io.skep.testbed.EngineHost;
import io.skep.testbed.EngineTest;
import io.skep.testbed.Lan;
import io.skep.testbed.Ran;
import io.skep.testbed.SkepDaemon;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Compares what containers see on Docker Swarm and on Skep: interfaces, routes, their own address,
 * name servers and ways out. All of it is left in {@code target/surroundings-*.txt}.
 */
@EngineTest
@Tag("exhaustive")
final class SurroundingsLikeSwarmTest {
  private static final List<String> OTHERWISE =
      List.of(
          // Swarm may give it to the ingress network, or to the gateway network once it is free.
          "published, eth0",
          "moved, eth0",
          // Engine 20.10 drops a container's own name when the container leaves a bridge.
          "both, /etc/hosts",
          "left, /etc/hosts",
          "left, hostname -i");

  @Test
  void aContainerSeesWhatItSeesUnderSwarm() throws IOException {
    Map<String, String> swarm = TwoHosts.ask(hosts -> seen("swarm", hosts, EngineHost::docker));
    Map<String, String> skep =
        TwoHosts.ask(hosts -> seen("skep", hosts, host -> SkepDaemon.start(host).docker()));

    assertThat(swarm.keySet())
        .filteredOn(key -> !OTHERWISE.contains(key) && !swarm.get(key).equals(skep.get(key)))
        .map(key -> key + ": " + swarm.get(key) + " in Swarm, " + skep.get(key) + " in Skep")
        .isEmpty();
    assertThat(skep)
        .containsEntry("published, eth0", "back")
        .containsEntry("published, hostname -i", "back")
        .containsEntry("self, outside name", "192.0.2.80")
        .containsEntry("far, outside name", "192.0.2.80")
        .containsEntry("late, tasks.web", "back")
        .containsEntry("db, outside name", "")
        .containsEntry("db, host", "no")
        .containsEntry("plain, port", "exit 0");
  }

  private static Map<String, String> seen(
      String side, List<EngineHost> hosts, Function<EngineHost, DockerCli> api) throws IOException {
    for (EngineHost host : hosts) {
      Path servers = host.folder().resolve("resolv.conf");
      Files.writeString(servers, "nameserver " + Lan.OUTSIDE + "\n");
      List<String> mount = List.of("mount", "--bind", servers.toString(), "/etc/resolv.conf");
      Ran.of(host.inside(mount)).orThrow();
    }
    List<DockerCli> nodes = hosts.stream().map(api).toList();
    TwoHosts.formSwarm(hosts, nodes);
    try (Surroundings containers = new Surroundings(hosts, nodes)) {
      containers.deploy();
      return TwoHosts.settled("surroundings-" + side, containers::seen);
    }
  }
}
