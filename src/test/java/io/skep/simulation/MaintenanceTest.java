package io.skep.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.entity.task.Task;
import io.skep.model.NodeId;
import io.skep.model.spec.DrainDeadline;
import io.skep.model.spec.node.Maintenance;
import io.skep.orchestrator.DrainProgress;
import io.skep.state.SwarmView;
import io.skep.testdata.Seeds;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** On a node under maintenance, what cannot leave keeps running, and waits for the node. */
final class MaintenanceTest {
  private static final Map<String, String> LABELS =
      Map.of(Maintenance.LABEL, "true", DrainDeadline.LABEL, "never");

  private final StackBench bench = new StackBench(Seeds.generator(1));
  private NodeId home;

  @BeforeEach
  void deploy() {
    bench.deploy(
        """
        db: {image: 'web:1', volumes: [{type: volume, source: data, target: /d}]}
        web: {image: 'web:1', deploy: {replicas: 3, update_config: {order: start-first}}}
        agent: {image: 'web:1', deploy: {mode: global}}
        """);
    home = running("db").getFirst().nodeId();
  }

  private List<Task> running(String name) {
    SwarmView view = bench.swarm.view();
    return view.tasksOf(bench.id(name)).stream()
        .map(id -> view.task(id).orElseThrow().value())
        .filter(Task::isRunning)
        .toList();
  }

  @Test
  void aDrainMovesOnlyWhatCanRunElsewhere() {
    List<Task> before = running("db");
    bench.availability(home, "drain", LABELS);
    bench.swarm.run(Duration.ofMinutes(20));

    assertThat(running("db")).isEqualTo(before);
    assertThat(running("web")).hasSize(3).extracting(Task::nodeId).doesNotContain(home);
    assertThat(
            DrainProgress.of(bench.swarm.view(), home, bench.swarm.clock().instant())
                .orElseThrow()
                .tasks())
        .allMatch(each -> each.stays() || each.phase() == DrainProgress.Phase.MOVED)
        .filteredOn(DrainProgress.TaskProgress::stays)
        .extracting(each -> each.task().serviceName())
        .containsExactly("s_agent", "s_db");
  }

  @Test
  void aSlotWaitsForItsNodeBeyondItsPolicy() {
    bench.availability(home, "active", LABELS);
    SimulatedNode node =
        bench.swarm.nodes().stream().filter(it -> it.id().equals(home)).findFirst().orElseThrow();
    node.powerOff();
    bench.swarm.run(Duration.ofMinutes(20));
    assertThat(running("db")).isEmpty();

    node.powerOn();
    bench.swarm.run(Duration.ofMinutes(1));
    assertThat(running("db")).extracting(Task::nodeId).containsExactly(home);
  }
}
