package io.skep.automation;

import static io.skep.simulation.Specs.description;
import static io.skep.simulation.Specs.status;
import static io.skep.testdata.AutomatedServices.forced;
import static io.skep.testdata.AutomatedServices.globalJob;
import static io.skep.testdata.AutomatedServices.job;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.entity.node.NodeEvent;
import io.skep.entity.service.Service;
import io.skep.entity.service.ServiceCommand;
import io.skep.entity.service.ServiceCommand.CreateService;
import io.skep.entity.service.ServiceCommand.RollBackService;
import io.skep.entity.service.ServiceCommand.UpdateService;
import io.skep.entity.service.ServiceEvent.ServiceUpdated;
import io.skep.entity.task.Task;
import io.skep.entity.task.TaskCommand.ReportTaskStatus;
import io.skep.model.Cause;
import io.skep.model.Meta;
import io.skep.model.Principal;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.TaskStatus;
import io.skep.model.spec.UpdateStatus;
import io.skep.orchestrator.DryRunSwarm;
import io.skep.orchestrator.JobRuns;
import io.skep.orchestrator.Plan;
import io.skep.orchestrator.PlannedCommand;
import io.skep.orchestrator.Planner;
import io.skep.orchestrator.ServicePlanner;
import io.skep.orchestrator.TaskReaper;
import io.skep.scheduler.Scheduler;
import io.skep.state.SwarmView;
import io.skep.testdata.Specs;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Scheduled jobs with their planners, on one node whose tasks end when the test says so. */
final class CronPlannerTest {
  private static final ServiceId JOB = new ServiceId("job");
  private static final Instant MIDNIGHT = Instant.parse("2026-01-01T00:00:00Z");

  private final List<String> reasons = new ArrayList<>();
  private final DryRunSwarm swarm =
      new DryRunSwarm(SwarmView.empty(), (before, after, event) -> {});
  private Instant now = MIDNIGHT.plusSeconds(600);
  private int tasks;

  static Stream<ServiceSpec> jobs() {
    return Stream.of(job("@hourly"), globalJob("@hourly"));
  }

  private void create(ServiceSpec spec) {
    swarm.append(
        "node|n1",
        new NodeEvent.NodeJoined(Specs.node("active"), description("n1", 4), status(true), null),
        meta());
    tell(new CreateService(spec));
  }

  private Meta meta() {
    return new Meta(now, Principal.system("cron"), Cause.command("r", "a test"));
  }

  private void tell(ServiceCommand command) {
    swarm.execute(new PlannedCommand.ToService(JOB, command, 1), "test", now);
    settle();
  }

  /** Each round has new planners, as after a change of the leader. */
  private void settle() {
    long before;
    do {
      before = swarm.view().index();
      Plan plan = new CronPlanner().plan(swarm.view(), JOB, now);
      plan.commands().forEach(order -> reasons.add(order.recordedCause().value().split(" ", 2)[1]));
      carryOut(new CronPlanner());
      carryOut(new ServicePlanner(() -> new TaskId("t" + ++tasks)));
      carryOut(new TaskReaper());
      swarm.execute(Scheduler.of(swarm.view()).place(now), now);
    } while (swarm.view().index() > before);
  }

  private void carryOut(Planner<ServiceId> planner) {
    planner.plan(swarm.view(), JOB, now).commands().forEach(order -> swarm.execute(order, "", now));
  }

  private void end(TaskState state) {
    swarm
        .view()
        .tasks()
        .forEach(
            (id, task) -> {
              if (!task.value().state().isTerminal()) {
                TaskStatus status = new TaskStatus(now, state, "ended", null, null, null);
                swarm.send(id, new ReportTaskStatus(task.value().nodeId(), status), meta());
              }
            });
    settle();
  }

  private void setClock(int hour) {
    now = MIDNIGHT.plus(Duration.ofHours(hour));
    settle();
  }

  private void runAt(int hour) {
    setClock(hour);
    end(TaskState.COMPLETE);
  }

  private Service service() {
    return swarm.view().service(JOB).orElseThrow().value();
  }

  private Stream<Task> tasks() {
    return swarm.view().tasks().values().stream().map(entry -> entry.value());
  }

  private List<Long> alive() {
    return tasks().filter(task -> !task.state().isTerminal()).map(Task::revision).toList();
  }

  @ParameterizedTest
  @MethodSource("jobs")
  void wakesAtTheDueTimeAndRunsOnce(ServiceSpec job) {
    create(job);
    end(TaskState.COMPLETE);
    assertThat(new CronPlanner().plan(swarm.view(), JOB, now))
        .isEqualTo(new Plan(List.of(), MIDNIGHT.plusSeconds(3600)));
    runAt(1);
    runAt(1);
    assertThat(reasons).containsExactly("schedule '@hourly' was due at 2026-01-01T01:00:00Z");
  }

  @Test
  void runsThatAreDueDuringARunOrAnOutageAreMerged() {
    create(job("@hourly"));
    setClock(1);
    setClock(2);
    assertThat(alive()).containsExactly(1L);
    end(TaskState.FAILED);
    assertThat(alive()).containsExactly(2L);
    end(TaskState.COMPLETE);
    runAt(30);
    assertThat(reasons).hasSize(2);
    assertThat(CronPlanner.nextRun(service(), now)).contains(now.plusSeconds(3600));
  }

  @Test
  void aClockThatIsSetBackRepeatsNoRun() {
    create(job("@hourly"));
    List.of(0, 1, 2, 3, 1, 2).forEach(this::runAt);
    tell(new UpdateService(forced(job("@hourly"), 1), service().revision()));
    List.of(2, 3, 4).forEach(this::runAt);
    assertThat(reasons).hasSize(4).doesNotHaveDuplicates();
  }

  @Test
  void aWrongYearDoesNotStopTheScheduleForAYear() {
    create(job("@hourly"));
    List.of(0, 24 * 365, 2, 2, 3).forEach(this::runAt);
    assertThat(reasons).hasSize(3).last().asString().endsWith("2026-01-01T03:00:00Z");
  }

  @Test
  void goesOnFromThePlainUpdatesOfAnEarlierRelease() {
    create(job("@hourly"));
    end(TaskState.COMPLETE);
    now = MIDNIGHT.plusSeconds(3601);
    swarm.append("service|job", new ServiceUpdated(job("@hourly")), meta());
    settle();
    end(TaskState.COMPLETE);
    assertThat(reasons).isEmpty();
    runAt(2);
    assertThat(reasons).hasSize(1);
  }

  @ParameterizedTest
  @MethodSource("jobs")
  void aRunThatReplacesAnotherWaitsForItsEnd(ServiceSpec job) {
    create(job);
    tell(new UpdateService(job.withImage("app:2"), 1));
    tell(new RollBackService(2, new UpdateStatus("rollback_started", now, null, "")));
    setClock(1);
    assertThat(alive()).containsExactly(1L);
    assertThat(tasks().map(Task::desired)).containsExactly(TaskState.SHUTDOWN);

    end(TaskState.SHUTDOWN);
    assertThat(alive()).containsExactly(3L);
    end(TaskState.COMPLETE);
    assertThat(alive()).as("the schedule goes on after a rollback").containsExactly(4L);
  }

  @ParameterizedTest
  @MethodSource("jobs")
  void theLastRunsKeepTheirTasks(ServiceSpec job) {
    create(job);
    for (int hour = 0; hour < 8; hour++) {
      setClock(hour);
      end(hour == 5 ? TaskState.FAILED : TaskState.COMPLETE);
    }
    assertThat(tasks().map(task -> task.revision() + " " + task.state()))
        .containsExactlyInAnyOrder(
            "4 complete", "5 complete", "6 failed", "7 complete", "8 complete");
    assertThat(tasks()).noneMatch(task -> JobRuns.isSuperseded(service(), task));
    tell(new UpdateService(job.withLabel("a", "b"), 8));
    assertThat(tasks().filter(task -> !JobRuns.isSuperseded(service(), task))).hasSize(1);
  }

  @Test
  void theAttemptsOfOneRunDoNotPushOutEarlierRuns() {
    create(job("@hourly").withTaskTemplate(Specs.task("alpine")));
    runAt(0);
    setClock(1);
    for (int attempt = 0; attempt < 9; attempt++) {
      end(TaskState.FAILED);
      now = now.plusSeconds(10);
      settle();
    }
    assertThat(tasks().map(Task::revision)).containsExactlyInAnyOrder(1L, 2L, 2L, 2L, 2L, 2L);
  }
}
