package io.skep.agent.network.datapath;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.agent.network.datapath.MeshDnatRules.Destinations;
import io.skep.agent.network.datapath.MeshPorts.PortGroup;
import io.skep.agent.network.state.Endpoints;
import io.skep.agent.network.state.MeshSwarm;
import io.skep.agent.network.state.NetworkState;
import io.skep.agent.network.state.ToldSwarm;
import io.skep.testbed.EngineTest;
import java.lang.ProcessBuilder.Redirect;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Every connection reaches a task, also one that begins while the kernel changes the rules. */
@EngineTest
@Tag("exhaustive")
final class ChangingTablesTest {
  private static final int CHANGES = 4_000;
  private static final String FRONT = "10.0.1.2";
  private static final List<String> TASKS = List.of("10.0.1.3", "10.0.1.4", "10.0.1.5");

  @TempDir private Path directory;

  @ParameterizedTest
  @CsvSource({"published, true", "published, false", "own, true"})
  void atAPublishedPort(String map, boolean here) throws Exception {
    NetworkState state = MeshSwarm.publishing(List.of(MeshSwarm.port("tcp", 80, 80)), Map.of());
    PortGroup port = MeshPorts.of(state).groups().get("s").getFirst();
    String hook =
        "chain out { type nat hook output priority 0;\nmeta l4proto . th dport vmap @"
            + map
            + "\n}\n";
    assertOnlyTasksAreReached(
        tasks -> {
          List<String> none = List.of();
          var to = new Destinations(false, here ? tasks : none, here ? none : tasks, none);
          Ruleset.Builder table = new Ruleset.Builder();
          new MeshDnatRules(table, _ -> true).publish(port, List.of(to), false);
          return table.build(RoutingMesh.TABLE, MeshBaseChains.SETS_AND_MAPS, hook);
        });
  }

  @Test
  void atAVirtualIp() throws Exception {
    assertOnlyTasksAreReached(
        tasks -> {
          ToldSwarm swarm = new ToldSwarm().service("db", FRONT);
          tasks.forEach(task -> swarm.ready("db." + tasks.indexOf(task), 2, task));
          return new VirtualIps(new Endpoints(swarm.state()))
              .containerTable(Set.of("back"), List.of());
        });
  }

  private void assertOnlyTasksAreReached(Function<List<String>, Ruleset> table) throws Exception {
    Ruleset three = table.apply(TASKS);
    Ruleset two = table.apply(TASKS.subList(0, 2));
    // Each line is a transaction.
    String downAndUp =
        two.updateScript(three).replace('\n', ';')
            + "\n"
            + three.updateScript(two).replace('\n', ';')
            + "\n";
    Path changes = Files.writeString(directory.resolve("changes"), downAndUp.repeat(CHANGES / 2));
    ProcessBuilder nft =
        new ProcessBuilder("nft", "-i")
            .redirectInput(changes.toFile())
            .redirectOutput(Redirect.DISCARD);
    nft.environment().put("HOME", directory.toString()); // For its history of commands.
    try (BareHost host = new BareHost()) {
      host.run(
          "ip addr add 10.0.1.1/24 dev lo; nft -f - <<'END'\n" + three.replaceScript() + "END");

      Set<String> reached = host.call(() -> connectDuring(nft.start()));

      assertThat(reached).isSubsetOf(TASKS);
      assertThat(host.call(() -> RuleChanges.generations(List.of(0L))).get(0L))
          .isGreaterThan(CHANGES);
    }
  }

  private static Set<String> connectDuring(Process changing) throws Exception {
    Set<String> reached = new HashSet<>();
    try (ServerSocket server = new ServerSocket(80)) {
      while (changing.isAlive() || reached.isEmpty()) {
        try (Socket client = new Socket(FRONT, 80);
            Socket accepted = server.accept()) {
          client.setSoLinger(true, 0);
          accepted.setSoLinger(true, 0);
          reached.add(accepted.getLocalAddress().getHostAddress());
        }
      }
    } finally {
      changing.destroyForcibly();
    }
    return reached;
  }
}
