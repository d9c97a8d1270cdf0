package io.skep.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.diagnosis.health.ManagerProblems;
import io.skep.entity.task.TaskCommand;
import io.skep.model.IdSource;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.limit.Limit;
import io.skep.model.limit.Limits;
import io.skep.model.limit.Size;
import io.skep.model.spec.TaskState;
import io.skep.orchestrator.DryRunSwarm;
import io.skep.orchestrator.Forecast;
import io.skep.orchestrator.ForecastBudget;
import io.skep.orchestrator.PlannedCommand;
import io.skep.orchestrator.ServicePlanner;
import io.skep.orchestrator.TaskReaper;
import io.skep.scheduler.Scheduler;
import io.skep.scheduler.UnreportedReasons;
import io.skep.testdata.Seeds;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The orchestrator works in bounded steps, whatever is stored. */
final class LimitLawsTest {
  private static final Limits LIMITS =
      Limits.DEFAULT.with(Limit.TASKS, 100_000).with(Limit.SWARM_MEMORY, 1L << 30);

  private final Simulation swarm = new Simulation(Seeds.generator(26));
  private final IdSource ids = new IdSource(new Random(1));

  private List<PlannedCommand> plan(Limits limits, ServiceId id) {
    return new ServicePlanner(() -> new TaskId(ids.next()), limits)
        .plan(swarm.view(), id, swarm.clock().instant())
        .commands();
  }

  /** A release stored 100,000,000 replicas, and each start ran out of memory planning them. */
  @Test
  void aServiceAboveTheLimitKeepsItsTasksAndGetsNoMore() {
    swarm.join("n1", 4, Map.of());
    ServiceId id = swarm.create(Specs.replicated("web", 3).build());
    swarm.settle(Duration.ofMinutes(3));
    assertThat(ManagerProblems.ofLimits(LIMITS, swarm.view())).isEmpty();

    swarm.update(id, Specs.replicated("web", 100_000_000).build());

    assertThat(plan(LIMITS, id)).isEmpty();
    assertThat(ManagerProblems.ofLimits(LIMITS, swarm.view()).orElseThrow())
        .contains("Service web", "100000000", "skep.limits.replicas");
    swarm.update(id, Specs.replicated("web", 4).build());
    assertThat(plan(LIMITS, id)).hasSize(1);
  }

  @Test
  void aJobAboveTheLimitGetsTasksOnlyIfFewRunAtOnce() {
    assertThat(plan(LIMITS, swarm.create(Specs.job("a", 100_000_000, 100_000_000).build())))
        .isEmpty();
    ServiceId slow = swarm.create(Specs.job("b", 3, 100_000_000).build());
    assertThat(plan(LIMITS, slow)).hasSize(3);
    assertThat(plan(LIMITS.with(Limit.COMPLETIONS, 2), slow)).hasSize(2);
  }

  @Test
  void aLargeServiceGrowsInSteps() {
    assertThat(plan(LIMITS, swarm.create(Specs.replicated("web", 100_000).build()))).hasSize(5_000);
  }

  @Test
  void aForecastEndsAsIncompleteWhenItsEffortIsUsedUp() {
    swarm.join("n1", 4, Map.of());
    ServiceId id = swarm.create(Specs.replicated("web", 3).build());
    AtomicInteger rounds = new AtomicInteger(1);
    Forecast.Outcome outcome =
        Forecast.of(
            swarm.view(),
            id,
            List.of(),
            swarm.user(),
            () -> new TaskId(ids.next()),
            new ForecastBudget(LIMITS, () -> rounds.getAndDecrement() > 0));
    assertThat(outcome.converged()).isFalse();
    assertThat(outcome.actions()).hasSize(3);
  }

  @Test
  void theHistoryOfAServiceThatKeepsFailingIsCutToItsShare() {
    swarm.join("n1", 4, Map.of());
    swarm.create(Specs.replicated("quiet", 2).build());
    Specs specs =
        Specs.replicated("web", 2).restart("any", Duration.ZERO, 1_000_000, Duration.ZERO);
    ServiceId id = swarm.create(specs.build());
    for (int round = 0; round < 10; round++) {
      swarm.settle(Duration.ofMinutes(3));
      specs = specs.forced();
      swarm.update(id, specs.build());
    }
    swarm.settle(Duration.ofMinutes(3));
    assertThat(swarm.tasks(id)).hasSize(22);

    assertThat(removed(LIMITS.with(Limit.ENDED_TASKS, 20), id)).isZero();
    assertThat(removed(LIMITS.with(Limit.ENDED_TASKS, 12), id)).isEqualTo(20 - 2 * 12 / 4);
    long spec = Size.of(swarm.service(id).spec()).heapBytes();
    assertThat(removed(LIMITS.with(Limit.SWARM_MEMORY, 7 * spec), id)).isEqualTo(22 - 2 * 7);
    assertThat(removed(LIMITS.with(Limit.SWARM_MEMORY, spec), id)).isEqualTo(22 - 2 * 5);
  }

  private int removed(Limits limits, ServiceId id) {
    return new TaskReaper(limits).plan(swarm.view(), id, swarm.clock().instant()).commands().size();
  }

  @Test
  void manyTasksWithoutANodeAreExplainedInTurnsAndOnlyWhileTheyWait() {
    swarm.join("n1", 4, Map.of());
    Specs big = Specs.replicated("big", 50).constraints("node.labels.none==1");
    ServiceId many = swarm.create(big.build());
    ServiceId one =
        swarm.create(Specs.replicated("one", 1).constraints("node.labels.none==1").build());
    Instant now = swarm.clock().instant();
    Scheduler scheduler = Scheduler.of(swarm.view());
    DryRunSwarm trial =
        new DryRunSwarm(
            swarm.view(), (before, after, event) -> scheduler.applyEvents(after, List.of(event)));
    Stream.of(many, one)
        .flatMap(id -> plan(LIMITS, id).stream())
        .forEach(order -> trial.execute(order, "test", now));
    UnreportedReasons reasons = new UnreportedReasons(scheduler);
    reasons.add(scheduler.place(now).waiting());

    assertThat(reasons.take(3))
        .extracting(waiting -> trial.view().task(waiting.task()).orElseThrow().value().serviceId())
        .containsExactly(many, one, many);
    for (TaskId task : trial.view().tasksOf(many)) {
      trial.send(task, new TaskCommand.SetDesiredState(TaskState.REMOVE), swarm.user());
    }
    assertThat(reasons.take(100)).isEmpty();
    assertThat(reasons.isEmpty()).isTrue();
  }
}
