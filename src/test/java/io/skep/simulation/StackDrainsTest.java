package io.skep.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.entity.deployment.Deployment;
import io.skep.entity.deployment.DeploymentState;
import io.skep.model.DeploymentId;
import io.skep.model.IdSource;
import io.skep.model.TaskId;
import io.skep.orchestrator.DrainDataRule;
import io.skep.orchestrator.DrainForecast;
import io.skep.orchestrator.ForecastBudget;
import io.skep.orchestrator.deploy.DrainConflict;
import io.skep.state.SwarmView;
import io.skep.testdata.Seeds;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Nodes that are drained during a deployment. */
final class StackDrainsTest {
  private final StackBench bench = new StackBench(Seeds.generator(1));

  @Test
  void aJobThatTheDeadlineStopsNamesTheDrain() {
    DeploymentId id =
        bench.startedFor(
            5,
            "job: {image: 'web:1', deploy: {mode: replicated-job, restart_policy: {condition: none}, placement: {constraints: ['node.hostname==n1']}}}");
    bench.availability(bench.node("n1"), "drain", Map.of("io.skep.drain.deadline", "5s"));
    assertThat(bench.end(id).failure().reason()).contains("the deadline of a drain");
  }

  /** The node had no task, and the rollback started the database elsewhere without a word. */
  @Test
  void aDrainDuringARenameIsAConflictAndSpoilsTheRollback() {
    bench.deploy(StackBench.DATABASE.formatted("db", "web:1"));
    bench.deploy(StackBench.DATABASE.formatted("db", "web:1").replace("==n1", "!=n3"));
    DeploymentId id = bench.startedFor(5, StackBench.DATABASE.formatted("pg", "missing:1"));
    assertThat(DrainConflict.of(bench.swarm.view(), bench.node("n1")))
        .containsExactly(new DrainConflict(id, "s", List.of("s_db")));
    assertThat(DrainConflict.of(bench.swarm.view(), bench.node("n2")))
        .containsExactly(new DrainConflict(id, "s", List.of()));
    SwarmView view = bench.swarm.view();
    IdSource ids = new IdSource(Seeds.generator(2));
    DrainForecast forecast =
        DrainForecast.of(
            view,
            bench.node("n1"),
            null,
            bench.swarm.user(),
            () -> new TaskId(ids.next()),
            ForecastBudget.UNTIMED);
    assertThat(DrainDataRule.servicesLeavingData(view, bench.node("n1"), forecast, List.of()))
        .isEmpty();
    assertThat(DrainDataRule.servicesLeavingData(view, bench.node("n1"), forecast, List.of("s_db")))
        .containsExactly("s_db");
    bench.availability(bench.node("n1"), "drain");
    Deployment end = bench.end(id);
    assertThat(end.state()).isEqualTo(DeploymentState.FAILED);
    assertThat(end.finishedStep("s_db", true).orElseThrow().problem()).contains("without its data");
  }

  @Test
  void aServiceThatIsConstrainedToItsDataCannotLeaveThem() {
    bench.deploy(StackBench.DATABASE.formatted("db", "web:1"));
    DeploymentId id = bench.startedFor(1, StackBench.DATABASE.formatted("pg", "web:1"));
    assertThat(DrainConflict.of(bench.swarm.view(), bench.node("n1")))
        .containsExactly(new DrainConflict(id, "s", List.of()));
  }
}
