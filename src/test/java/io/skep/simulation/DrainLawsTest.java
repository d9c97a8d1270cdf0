package io.skep.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.entity.task.Task;
import io.skep.model.IdSource;
import io.skep.model.NodeId;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.spec.DataPolicy;
import io.skep.model.spec.DrainDeadline;
import io.skep.model.spec.Placement;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.UpdateConfig;
import io.skep.orchestrator.DrainForecast;
import io.skep.orchestrator.DrainProgress;
import io.skep.orchestrator.DrainProgress.Phase;
import io.skep.orchestrator.DrainProgress.TaskProgress;
import io.skep.orchestrator.Forecast;
import io.skep.orchestrator.ForecastBudget;
import io.skep.orchestrator.Plan;
import io.skep.orchestrator.ServicePlanner;
import io.skep.testdata.Seeds;
import java.time.Duration;
import java.time.Instant;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Short stories of drains. Services start on n1, and the other nodes join afterwards. */
final class DrainLawsTest extends LawBench {
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final Duration DAY = Duration.ofDays(1);
  private final NodeId first = swarm.join("n1", 4, Map.of());

  /** The fewest tasks that have served at a time, and the most that had a process. */
  private final IntSummaryStatistics serving = new IntSummaryStatistics();

  private final LongSummaryStatistics alive = new LongSummaryStatistics();
  private ServiceId web;
  private NodeId second;

  private static Specs web(long replicas, String order, long parallelism, long delaySeconds) {
    return Specs.replicated("web", replicas)
        .update(
            new UpdateConfig(
                parallelism, Duration.ofSeconds(delaySeconds).toNanos(), "pause", 0, 0, order));
  }

  private void start(ServiceSpec spec) {
    web = swarm.create(spec);
    swarm.settle(LONG);
    second = swarm.join("n2", 4, Map.of());
    swarm.settle(LONG);
    swarm.clock().advance(MINUTE);
  }

  private void runUntil(BooleanSupplier done) {
    Instant end = swarm.clock().instant().plus(DAY);
    while (!done.getAsBoolean()) {
      if (!swarm.step()) {
        swarm.clock().advance(Duration.ofSeconds(1));
        assertThat(swarm.clock().instant()).isBefore(end);
      }
      serving.accept(running(web).size());
      alive.accept(
          swarm.tasks(web).stream()
              .filter(it -> it.state() == TaskState.STARTING || it.state() == TaskState.RUNNING)
              .count());
    }
  }

  private void pass(Duration time) {
    Instant end = swarm.clock().instant().plus(time);
    runUntil(() -> swarm.clock().instant().isAfter(end));
  }

  private void drain(Duration time) {
    swarm.availability(first, "drain");
    pass(time);
  }

  private List<NodeId> places() {
    return running(web).stream().map(Task::nodeId).toList();
  }

  private DrainProgress progress() {
    return DrainProgress.of(swarm.view(), first, swarm.clock().instant()).orElseThrow();
  }

  @ParameterizedTest
  @CsvSource({
    "1,start-first,1,1,2",
    "4,start-first,2,4,6",
    "2,stop-first,1,1,2",
    "2,stop-first,0,1,2",
    "5,stop-first,2,3,5"
  })
  void tasksLeaveInTheirOrder(int replicas, String order, int parallelism, int fewest, int most) {
    start(web(replicas, order, parallelism, 10).build());
    drain(MINUTE);
    assertThat(places()).hasSize(replicas).containsOnly(second);
    assertThat(serving.getMin()).isEqualTo(fewest);
    assertThat(alive.getMax()).isEqualTo(most);
    assertThat(progress().tasks()).extracting(TaskProgress::phase).containsOnly(Phase.MOVED);
    assertThat(swarm.service(web).updateStatus()).isNull();
  }

  @ParameterizedTest
  @ValueSource(strings = {"start-first", "stop-first"})
  void thePlanHasTheTimesOfTheDrainWithItsDelaysAndGlobalServicesLast(String order) {
    ServiceId agent = swarm.create(Specs.global("agent").build());
    start(web(3, order, 1, 30).build());
    Instant begun = swarm.clock().instant();
    IdSource ids = new IdSource(Seeds.generator(1));
    var plan =
        DrainForecast.of(
                swarm.view(),
                first,
                null,
                swarm.user(),
                () -> new TaskId(ids.next()),
                ForecastBudget.UNTIMED)
            .services();
    drain(LONG);
    List<Forecast.Action> stops =
        plan.values().stream()
            .flatMap(it -> it.actions().stream())
            .filter(move -> move.kind() == Forecast.Action.Kind.STOP)
            .toList();
    assertThat(stops)
        .hasSize(4)
        .allSatisfy(
            stop ->
                assertThat(Duration.between(begun, Past.task(swarm.view(), stop.task()).endedAt()))
                    .isCloseTo(stop.delay(), Duration.ofSeconds(3)));
    assertThat(plan.get(agent).actions().getFirst().delay()).isGreaterThanOrEqualTo(MINUTE);
  }

  @Test
  void thePlanOfADrainUnderWayHasTheStartOfAPlacedReplacement() {
    start(web(1, "start-first", 1, 0).build());
    swarm.availability(first, "drain");
    runUntil(() -> !swarm.view().tasksOn(second).isEmpty());
    var plan =
        DrainForecast.of(
            swarm.view(),
            first,
            null,
            swarm.user(),
            () -> new TaskId("new"),
            ForecastBudget.UNTIMED);
    assertThat(plan.services().get(web).actions())
        .extracting(Forecast.Action::node)
        .containsExactly(second, first);
  }

  /** All that took no time was listed with its stops first, which read like an outage. */
  @ParameterizedTest
  @CsvSource({"start-first, 4", "stop-first, 3"})
  void thePlanOfADrainDuringAnUpdateKeepsTheOrderOfItsMoves(String order, int fewest) {
    start(web(4, order, 1, 0).build());
    swarm.update(web, web(4, order, 1, 0).forced().build());
    IdSource ids = new IdSource(Seeds.generator(1));
    int running = 4;
    for (Forecast.Action move :
        DrainForecast.of(
                swarm.view(),
                first,
                null,
                swarm.user(),
                () -> new TaskId(ids.next()),
                ForecastBudget.UNTIMED)
            .services()
            .get(web)
            .actions()) {
      running += move.kind() == Forecast.Action.Kind.START ? 1 : -1;
      serving.accept(running);
    }
    assertThat(serving.getMin()).isEqualTo(fewest);
    assertThat(running).isEqualTo(4);
  }

  /** Something else happens after each number of steps of the drain. */
  @ParameterizedTest
  @ValueSource(strings = {"another drain", "quick turn", "update", "called off"})
  void aTaskServesWheneverTheDrainIsDisturbed(String by) {
    for (int steps = 0; steps < 60; steps += 2) {
      new DrainLawsTest().disturb(web(2, "stop-first", 1, 0), steps, by);
      new DrainLawsTest().disturb(web(1, "start-first", 1, 0), steps, by);
    }
  }

  private void disturb(Specs specs, int steps, String by) {
    start(specs.build());
    int replicas = places().size();
    swarm.availability(first, "drain");
    runUntil(() -> serving.getCount() >= steps);
    swarm.join("n3", 4, Map.of());
    switch (by) {
      case "another drain" -> swarm.availability(second, "drain");
      case "update" -> swarm.update(web, specs.forced().build());
      case "called off" -> swarm.availability(first, "active");
      default -> {
        swarm.availability(first, "active");
        swarm.availability(second, "drain");
      }
    }
    pass(MINUTE);
    assertThat(serving.getMin()).as(() -> swarm.story(web)).isPositive();
    assertThat(places())
        .hasSize(replicas)
        .allMatch(node -> Past.node(swarm.view(), node).isActive());
    assertThat(swarm.service(web).hasNoOpenUpdate()).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"1,start-first", "2,stop-first"})
  void withoutRoomATaskServesUntilTheDeadline(int replicas, String order) {
    start(web(replicas, order, 0, 0).constraints("node.hostname==n1").build());
    drain(LONG);
    assertThat(serving.getMin()).isOne();
    assertThat(progress().tasks()).anyMatch(it -> it.reason().contains("no suitable node"));
    swarm.relabel(first, Map.of("other", "label"));
    pass(LONG);
    assertThat(places()).isEmpty();
    assertThat(progress().isDone()).isTrue();
    assertThat(progress().tasks()).filteredOn(TaskProgress::overdue).hasSize(1);
  }

  @Test
  void ofTwoReplicasWithRoomForOneThatOneMovesFirst() {
    NodeId also = swarm.join("n0", 4, Map.of());
    start(web(2, "stop-first", 0, 0).placement(new Placement(null, null, 1, null)).build());
    swarm.availability(also, "drain");
    drain(MINUTE);
    assertThat(places()).containsExactly(second);
    assertThat(serving.getMin()).isOne();
  }

  @Test
  void replacementsThatCrashUseUpNoAttempts() {
    start(web(1, "start-first", 1, 0).restart("any", Duration.ZERO, 1, Duration.ZERO).build());
    swarm.availability(first, "drain");
    for (int crash = 0; crash < 8; crash++) {
      runUntil(() -> places().contains(second));
      pass(Duration.ofSeconds(1));
      swarm.view().tasksOn(second).forEach(swarm.agents()::kill);
      assertThat(places()).containsExactly(first);
    }
    assertThat(progress().tasks().getFirst().reason()).startsWith("its replacement has failed");
    pass(MINUTE);
    assertThat(places()).containsExactly(second);
  }

  @ParameterizedTest
  @CsvSource({"1,start-first", "3,start-first", "3,stop-first"})
  void aPausedUpdateIsNotRolledOutByADrain(int replicas, String order) {
    Specs specs = web(replicas, order, 1, 0);
    start(specs.build());
    swarm.update(web, specs.image("bad:1").build());
    runUntil(() -> swarm.service(web).hasPausedUpdate());
    drain(MINUTE.multipliedBy(2));
    assertThat(places()).isNotEmpty().containsOnly(second);
    assertThat(serving.getMin()).isPositive();
    assertThat(swarm.service(web).hasPausedUpdate()).isTrue();
  }

  @Test
  void anUpdateDoesNotFailBecauseItsNewTaskIsDrained() {
    Specs specs = web(1, "start-first", 1, 0);
    start(specs.build());
    swarm.update(web, specs.forced().build());
    runUntil(() -> !swarm.view().tasksOn(second).isEmpty());
    swarm.availability(second, "drain");
    pass(MINUTE);
    assertThat(status(web).state()).isEqualTo("completed");
    assertThat(places()).containsExactly(first);
  }

  @Test
  void aSlotWithDataNeverRunsTwice() {
    start(web(1, "start-first", 1, 0).mounting(Specs.volume("data")));
    drain(MINUTE);
    assertThat(places()).containsExactly(second);
    assertThat(alive.getMax()).isOne();
  }

  @Test
  void aSlotThatNeverMovesStopsAndReturns() {
    start(
        web(1, "start-first", 1, 0)
            .mounting(Specs.volume("data"))
            .withLabel(DataPolicy.LABEL, "never"));
    drain(MINUTE);
    assertThat(progress().tasks()).extracting(TaskProgress::phase).containsExactly(Phase.STOPPED);
    swarm.availability(first, "active");
    pass(MINUTE);
    assertThat(places()).containsExactly(first);
  }

  @Test
  void whatMayNotRestartRunsUntilTheDeadline() {
    start(web(1, "start-first", 1, 0).restart("none", Duration.ZERO, 0, Duration.ZERO).build());
    swarm.relabel(first, Map.of(DrainDeadline.LABEL, "never"));
    drain(Duration.ofHours(1));
    assertThat(places()).containsExactly(first);
    swarm.relabel(first, Map.of(DrainDeadline.LABEL, "1h"));
    pass(MINUTE);
    assertThat(swarm.tasks(web)).extracting(Task::state).containsExactly(TaskState.SHUTDOWN);
  }

  @Test
  void aRunningJobFinishes() {
    web = swarm.create(Specs.job("job", 1, 1).build());
    runUntil(() -> alive.getMax() > 0);
    swarm.join("n2", 4, Map.of());
    swarm.availability(first, "drain");
    assertThat(progress().tasks().getFirst().reason()).contains("may finish");
    pass(MINUTE);
    assertThat(swarm.tasks(web)).extracting(Task::state).containsExactly(TaskState.COMPLETE);
  }

  @Test
  void aNodeThatDiesIsNotWaitedFor() {
    start(web(3, "start-first", 1, 300).build());
    drain(Duration.ofSeconds(1));
    swarm.up(first, false);
    swarm.run();
    assertThat(places()).hasSize(3).containsOnly(second);
    assertThat(progress().isDone()).as("before the replacements have proved healthy").isFalse();
    pass(MINUTE);
    assertThat(progress().isDone()).isTrue();
  }

  @Test
  void aReplacementThatWasPreparedLongAgoWaitsForTheOldTask() {
    start(web(1, "stop-first", 1, 0).build());
    swarm.availability(first, "drain");
    runUntil(() -> !swarm.view().tasksOn(second).isEmpty());
    swarm.clock().advance(LONG);
    runUntil(() -> places().isEmpty());
    Plan plan =
        new ServicePlanner(() -> new TaskId("new"))
            .plan(swarm.view(), web, swarm.clock().instant());
    assertThat(plan.commands()).isEmpty();
  }

  @Test
  void theOnlyNodeStopsItsTasksAtOnce() {
    web = swarm.create(web(2, "start-first", 1, 0).build());
    swarm.settle(LONG);
    drain(Duration.ZERO);
    assertThat(places()).isEmpty();
  }
}
