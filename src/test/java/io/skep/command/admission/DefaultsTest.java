package io.skep.command.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.entity.cluster.ClusterCommand;
import io.skep.entity.cluster.ClusterEvent;
import io.skep.entity.node.ManagerStatus;
import io.skep.entity.node.NodeEvent;
import io.skep.model.Release;
import io.skep.model.spec.node.NodeDescription;
import io.skep.state.SwarmView;
import io.skep.testdata.Specs;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/**
 * A swarm has the defaults of the release that it last ran with, until an operator adopts others.
 */
final class DefaultsTest {
  private SwarmView view;

  private void write(String entity, Object event) {
    view = view.apply(StorageFormatRulesTest.logged(view.index() + 1, entity, event));
  }

  private void run(String node, int format) {
    write("node|" + node, new NodeEvent.NodeDescribed(description(node, format)));
  }

  private static NodeDescription description(String node, int format) {
    return io.skep.simulation.Specs.description(node, 1)
        .withRelease(Release.oldestWithFormat(format));
  }

  private void lead(String node, boolean leads) {
    write(
        "node|" + node,
        new NodeEvent.ManagerStatusChanged(new ManagerStatus(leads, "reachable", node + ":2377")));
  }

  @Test
  void afterAnyUpgradesDowngradesAndElections() {
    int newest = Release.CURRENT.format();
    for (int seed = 0; seed < 300; seed++) {
      Random random = new Random(seed);
      int format = random.nextInt(1, newest + 1);
      int expected = format;
      int[] runs = {format, format};
      int leader = 0;
      view = StorageFormatRulesTest.swarm(format);
      for (String node : List.of("0", "1")) {
        write(
            "node|" + node,
            new NodeEvent.NodeJoined(
                Specs.node("active"),
                description(node, format),
                io.skep.simulation.Specs.status(true),
                null));
        lead(node, node.equals("0"));
      }
      for (int step = 0; step < 12; step++) {
        int node = random.nextInt(2);
        switch (random.nextInt(5)) {
          case 0, 1 -> {
            runs[node] = random.nextInt(format, newest + 1);
            run("" + node, runs[node]);
          }
          case 2 -> {
            lead("" + leader, false);
            leader = node;
            lead("" + leader, true);
          }
          case 3 -> {
            if (runs[leader] > format && runs[1 - leader] >= runs[leader]) {
              format = runs[leader];
              write("swarm|swarm", new ClusterEvent.UpgradeFinished(format));
            }
          }
          default -> {
            int wanted = random.nextInt(1, newest + 1);
            boolean isAllowed =
                StorageFormatRules.check(view, new ClusterCommand.AdoptDefaults(wanted)).isEmpty();
            assertThat(isAllowed).isEqualTo(format == newest);
            if (isAllowed) {
              expected = wanted;
              write("swarm|swarm", new ClusterEvent.DefaultsAdopted(wanted));
            }
          }
        }
        expected = runs[leader] < newest ? runs[leader] : expected;
        assertThat(view.defaultsVersion()).as("seed %d, step %d", seed, step).isEqualTo(expected);
      }
    }
  }
}
