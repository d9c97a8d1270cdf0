package io.skep.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.audit.undo.UndoPlan;
import io.skep.automation.Load;
import io.skep.automation.LoadRequest;
import io.skep.automation.Rebalancing;
import io.skep.automation.ScalingPlan;
import io.skep.command.admission.ServiceRules;
import io.skep.diagnosis.verdict.HealthVerdict;
import io.skep.diagnosis.verdict.ServiceHealth;
import io.skep.entity.service.ServiceCommand;
import io.skep.entity.service.ServiceEvent;
import io.skep.entity.task.TaskCommand;
import io.skep.entity.task.TaskEvent;
import io.skep.entity.volume.Volume;
import io.skep.entity.volume.VolumeCommand;
import io.skep.model.Decision;
import io.skep.model.EntityKind;
import io.skep.model.NodeId;
import io.skep.model.Rejection;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.VolumeId;
import io.skep.model.display.SecretMasking;
import io.skep.model.limit.Limits;
import io.skep.model.spec.CanaryPolicy;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.UpdateConfig;
import io.skep.orchestrator.DrainForecast;
import io.skep.orchestrator.Forecast;
import io.skep.orchestrator.ForecastBudget;
import io.skep.orchestrator.Planner;
import io.skep.orchestrator.oneoff.Leases;
import io.skep.orchestrator.oneoff.OneOffPlanner;
import io.skep.orchestrator.oneoff.OneOffs;
import io.skep.orchestrator.oneoff.RunOutcome;
import io.skep.orchestrator.oneoff.RunRequest;
import io.skep.orchestrator.runtime.PlannedCommands;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.whatif.RecordedPeriod;
import io.skep.whatif.Report;
import io.skep.whatif.WhatIf;
import io.skep.whatif.WhatIfChanges;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Plans, undo, canaries, commands, jobs and verdicts, for services with cluster volumes. */
final class ClusterVolumeFlowsTest extends InstantDriverBench {
  private static final UpdateConfig START_FIRST =
      new UpdateConfig(1, 0, "pause", 0, 0, "start-first");
  private static final RunRequest RUN =
      new RunRequest(
          List.of("sh"),
          null,
          null,
          null,
          null,
          null,
          null,
          false,
          false,
          true,
          false,
          false,
          null);

  private final VolumeId data = createVolume("data", null, "single", "none");
  private final ServiceSpec database =
      Specs.replicated("db", 1).update(START_FIRST).mounting(cluster("data", false));
  private int tasks;

  private TaskId nextTask() {
    return new TaskId("trial" + ++tasks);
  }

  private ServiceId started(ServiceSpec spec) {
    ServiceId id = swarm.create(spec);
    pass(10);
    return id;
  }

  private void pool(int size) {
    IntStream.rangeClosed(1, size).forEach(i -> createVolume("p" + i, "pool", "single", "none"));
  }

  private static ServiceSpec inPool(Specs specs) {
    return specs.mounting(cluster("group:pool", false));
  }

  @Test
  void thePlanOfAnUpdateStopsFirstAndKeepsTheNode() {
    ServiceId id = started(database);
    NodeId node = running(id).getFirst().nodeId();
    List<ServiceEvent> change =
        List.of(new ServiceEvent.ServiceUpdated(database.withImage("db:2")));
    Forecast.Outcome outcome =
        Forecast.of(swarm.view(), id, change, swarm.user(), this::nextTask, ForecastBudget.UNTIMED);
    assertThat(outcome.actions())
        .map(Forecast.Action::kind)
        .containsExactly(Forecast.Action.Kind.STOP, Forecast.Action.Kind.START);
    assertThat(outcome.actions())
        .allMatch(move -> node.equals(move.node()) && move.volumesLeftBehind().isEmpty());
    assertThat(outcome.finalView().service(id).orElseThrow().value().hasNoOpenUpdate()).isTrue();
  }

  @Test
  void thePlanOfADrainStopsFirstAndLeavesNoData() {
    ServiceId id = started(database);
    NodeId node = running(id).getFirst().nodeId();
    Forecast.Outcome outcome =
        DrainForecast.of(
                swarm.view(), node, null, swarm.user(), this::nextTask, ForecastBudget.UNTIMED)
            .services()
            .get(id);
    assertThat(outcome.actions())
        .map(Forecast.Action::kind)
        .containsExactly(Forecast.Action.Kind.STOP, Forecast.Action.Kind.START);
    assertThat(outcome.actions()).allMatch(move -> move.volumesLeftBehind().isEmpty());
    assertThat(outcome.duration()).isLessThan(Duration.ofMinutes(1));
  }

  @Test
  void aRebalanceMovesSlotsWithTheirVolumes() {
    pool(4);
    ServiceId id = started(inPool(Specs.replicated("db", 4)));
    NodeId fresh = join("n4");
    assertThat(Rebalancing.skipReason(swarm.view(), id, false)).isEmpty();
    Rebalancing plan =
        Rebalancing.of(swarm.view(), id, swarm.user(), this::nextTask, ForecastBudget.UNTIMED)
            .orElseThrow();
    assertThat(plan.moves())
        .singleElement()
        .matches(move -> move.to().equals(fresh) && move.leftBehind().isEmpty());
    swarm.commands().service(id, plan.command(), swarm.user());
    pass(20);
    assertThat(running(id)).hasSize(4).anyMatch(task -> fresh.equals(task.nodeId()));
  }

  /** Without attachments of its own, a replay sent the new task to the emptiest node. */
  @Test
  void aReplayKeepsATaskWhereItsVolumeIs() {
    int from = swarm.commands().size();
    ServiceSpec spec = Specs.replicated("db", 1).mounting(cluster("data", false));
    ServiceId id = started(spec);
    started(
        Specs.replicated("web", 1)
            .constraints("node.id==" + running(id).getFirst().nodeId())
            .build());
    swarm.update(id, spec.withImage("db:2"));
    pass(20);
    RecordedPeriod time = WhatIfTest.after(swarm.commands().log(), from, swarm.clock().instant());
    assertThat(WhatIf.analyze(time, WhatIfChanges.NONE, Limits.DEFAULT, _ -> {}).fidelity())
        .isEqualTo(new Report.Fidelity(3, 3));
  }

  @Test
  void canariesNeedAVolumeThatCanBeShared() {
    createVolume("shared", null, "multi", "all");
    ServiceSpec tried = database.withLabel(CanaryPolicy.LABEL, "1").withImage("db:2");
    ServiceId id = started(database);
    assertThat(refusal(id, tried))
        .get()
        .asString()
        .contains("cannot use volume data beside the old task", "sharing none");
    ServiceSpec web = Specs.replicated("web", 1).mounting(cluster("shared", false));
    assertThat(refusal(started(web), web.withLabel(CanaryPolicy.LABEL, "1").withImage("web:2")))
        .isEmpty();
  }

  private Optional<String> refusal(ServiceId id, ServiceSpec spec) {
    ServiceCommand update = new ServiceCommand.UpdateService(spec, swarm.service(id).revision());
    return ServiceRules.of(swarm.view(), id, update).check(swarm.view()).map(Rejection::message);
  }

  @Test
  void aCommandIsRefusedWhileTheServiceHasItsVolume() {
    ServiceId id = started(database);
    assertThat(OneOffs.create(swarm.view(), id, nextTask(), RUN, null).toString())
        .contains("volume data has sharing none, and db.1 uses it", "scale db to 0");
  }

  @Test
  void aCommandTakesNoSlotsVolume() {
    pool(1);
    ServiceId id = started(inPool(Specs.replicated("db", 1)));
    TaskId first = run(id);
    assertThat(RunOutcome.of(swarm.view(), first).orElseThrow().error())
        .contains("belong to other slots")
        .doesNotContain("constraints");
    swarm.commands().task(first, new TaskCommand.RemoveTask(), swarm.user());
    VolumeId spare = createVolume("spare", "pool", "single", "none");
    run(id);
    pass(1);
    Volume volume = swarm.view().shared().volumes().get(spare).orElseThrow();
    assertThat(volume.attachmentsWithAccess()).hasSize(1);
    assertThat(volume.keepers()).isEmpty();
  }

  @Test
  void aCommandGivesUpOnAVolumeThatDoesNotCome() {
    ServiceId id = started(Specs.replicated("db", 0).mounting(cluster("data", false)));
    TaskId task = run(id);
    letWait(task, TaskState.PREPARING);
    Planner<ServiceId> planner = new OneOffPlanner(_ -> Leases.LEASE_DURATION);
    assertThat(planner.plan(swarm.view(), id, swarm.clock().instant()).commands()).isEmpty();
    planner
        .plan(swarm.view(), id, swarm.clock().instant().plusSeconds(120))
        .commands()
        .forEach(order -> PlannedCommands.send(swarm.commands(), order, swarm.user()));
    assertThat(RunOutcome.of(swarm.view(), task).orElseThrow().error())
        .contains("not started", "being detached from n2");
  }

  private TaskId run(ServiceId service) {
    TaskId id = nextTask();
    var accepted =
        (Decision.Accepted<TaskEvent.TaskCreated>)
            OneOffs.create(swarm.view(), service, id, RUN, null);
    swarm
        .commands()
        .task(id, new TaskCommand.CreateTask(accepted.events().getFirst()), swarm.user());
    place();
    return id;
  }

  /** The slots that were done kept their volumes, so the later ones never got any. */
  @Test
  void aJobHasMoreCompletionsThanVolumes() {
    pool(2);
    ServiceId id = swarm.create(inPool(Specs.job("job", 2, 6)));
    pass(60);
    assertThat(swarm.tasks(id)).hasSize(6).allMatch(task -> task.state() == TaskState.COMPLETE);
  }

  @Test
  void theAutoscalerStopsAtTheLastVolume() {
    pool(3);
    ServiceId id =
        started(
            inPool(Specs.replicated("db", 1))
                .withLabel(ChangeLaws.MIN, "1")
                .withLabel(ChangeLaws.MAX, "9")
                .withLabel("io.skep.autoscale.cpu", "10"));
    LoadRequest question = new LoadRequest(1, id, swarm.service(id).revision(), 1, List.of(), null);
    var change =
        ScalingPlan.of(swarm.view(), Limits.DEFAULT, question, new Load(90, 0, 0)).change();
    swarm.commands().service(id, change.command(), swarm.user());
    assertThat(swarm.service(id).spec().replicas()).contains(3L);
  }

  @Test
  void aVerdictNamesTheVolumeThatATaskWaitsFor() {
    ServiceId id = swarm.create(database);
    place();
    swarm.view().tasksOf(id).forEach(task -> letWait(task, TaskState.STARTING));
    Instant now = swarm.clock().instant();
    HealthVerdict verdict = ServiceHealth.of(swarm.view(), id, now).verdict();
    assertThat(verdict.code()).isEqualTo("waiting-for-volume");
    assertThat(verdict.reason())
        .startsWith("db.1 is waiting for volume data: it is being detached");
    verdict = ServiceHealth.of(swarm.view(), id, now.plusSeconds(400)).verdict();
    assertThat(verdict.code()).isEqualTo("stuck");
    assertThat(verdict.reason()).contains("waiting for volume data");
  }

  @Test
  void anUndoSetsTheAvailabilityBackAndDeletesNothing() {
    LoggedEvent created =
        swarm.commands().log().stream()
            .filter(event -> event.kind() == EntityKind.VOLUME)
            .findFirst()
            .orElseThrow();
    assertThat(undo(created).steps()).isEmpty();
    assertThat(undo(created).notes()).singleElement().asString().startsWith("volume data stays");
    LoggedEvent paused = availability("pause");
    assertThat(undo(paused).steps())
        .map(UndoPlan.Step::describeChanges)
        .containsExactly("availability pause -> active");
    LoggedEvent drained = availability("drain");
    assertThat(undo(paused).conflicts())
        .containsExactly("volume data has another availability since");
    assertThat(undo(drained, paused).steps())
        .map(UndoPlan.Step::describeChanges)
        .containsExactly("availability drain -> active");
  }

  @Test
  void anUndoBringsBackNeitherAnEmptyVolumeNorItsService() {
    swarm.remove(swarm.create(database));
    LoggedEvent gone = swarm.commands().log().getLast();
    assertThat(undo(gone).conflicts()).isEmpty();
    send(data, new VolumeCommand.RemoveVolume(true));
    UndoPlan plan = undo(swarm.commands().log().getLast());
    assertThat(plan.steps()).isEmpty();
    assertThat(plan.conflicts())
        .singleElement()
        .asString()
        .startsWith("volume data was removed, and is not created again");
    assertThat(undo(gone).conflicts())
        .containsExactly("service db needs the cluster volume data, which is gone");
  }

  private LoggedEvent availability(String word) {
    send(
        data,
        new VolumeCommand.UpdateVolume(
            word, swarm.view().shared().volumes().all().get(data).index()));
    return swarm.commands().log().getLast();
  }

  private UndoPlan undo(LoggedEvent... events) {
    List<LoggedEvent> log = swarm.commands().log();
    return UndoPlan.of(
        Stream.of(events),
        index -> SwarmView.empty().applyAll(log.subList(0, (int) index - 1)),
        swarm.view(),
        swarm.view(),
        SecretMasking.ON);
  }
}
