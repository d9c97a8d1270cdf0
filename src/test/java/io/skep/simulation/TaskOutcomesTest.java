package io.skep.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.api.usage.FailureMarks;
import io.skep.audit.stats.Period;
import io.skep.audit.stats.ServiceStatistics;
import io.skep.audit.stats.ServiceWeek;
import io.skep.diagnosis.verdict.HealthVerdict;
import io.skep.diagnosis.verdict.JobRun;
import io.skep.diagnosis.verdict.ServiceHealth;
import io.skep.entity.deployment.DeploymentSpec;
import io.skep.entity.task.Task;
import io.skep.entity.task.TaskCommand.SetTaskStatus;
import io.skep.model.DeploymentId;
import io.skep.model.NodeId;
import io.skep.model.TaskId;
import io.skep.model.spec.Replicated;
import io.skep.model.spec.ServiceMode;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.TaskStatus;
import io.skep.orchestrator.deploy.JobOutcome;
import io.skep.state.SwarmView;
import io.skep.testdata.Seeds;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The table of outcomes in docs/dev/task-model.md: who counts which end of a task as a failure. */
@Tag("integration")
final class TaskOutcomesTest {
  private static final String WATCHED = "update_config: {monitor: 30s}";

  private StackBench bench = new StackBench(Seeds.generator(1));

  /**
   * The state and the message with which a task is made to end, and its service's restart delay.
   */
  private record End(TaskState state, String message, String delay) {}

  /** The messages are spelled out, as they are part of stored logs. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          failed   | started                              | 1s  | update canary deploy health run stats chart attempt
          rejected | preparing                            | 1s  | update canary deploy health run stats chart attempt
          complete | finished                             | 59s | update canary deploy health stats chart attempt
          complete | finished                             | 2m  | update canary attempt
          rejected | task rejected by constraint enforcer | 1s  | update attempt
          rejected | task rejected by volume enforcer     | 1s  | update attempt
          failed   | interrupted                          | 1s  | stats
          orphaned | interrupted                          | 1s  | stats
          orphaned | started                              | 1s  | stats attempt
          rejected | interrupted                          | 1s  | ''
          shutdown | interrupted                          | 1s  | ''
          """)
  void eachReaderCountsWhatTheManualSays(String state, String message, String delay, String who) {
    End end = new End(TaskState.parse(state), message, delay);
    List<String> counting = new ArrayList<>();
    List.<Reader>of(
            new Reader("update", this::pausesAnUpdate),
            new Reader("canary", this::takesCanariesBack),
            new Reader("deploy", this::failsADeployment),
            new Reader("health", it -> afterOne(it, "").verdict().startsWith("degraded")),
            new Reader("run", this::failsInAJob),
            new Reader("stats", it -> afterOne(it, "").statistics().restarts() > 0),
            new Reader("chart", it -> !afterOne(it, "").marks().isEmpty()),
            new Reader("attempt", it -> !afterOne(it, "").view().restarts().isEmpty()))
        .forEach(
            reader -> {
              bench = new StackBench(Seeds.generator(1));
              if (reader.counts().test(end)) {
                counting.add(reader.name());
              }
            });
    assertThat(String.join(" ", counting)).isEqualTo(who);
  }

  private record Reader(String name, Predicate<End> counts) {}

  private boolean pausesAnUpdate(End end) {
    endANewTask(end, WATCHED);
    return bench.service("a").hasPausedUpdate();
  }

  private boolean takesCanariesBack(End end) {
    endANewTask(end, "labels: {io.skep.canary: '1'}");
    return bench.service("a").spec().image().equals("web:1");
  }

  private void endANewTask(End end, String more) {
    bench.deploy(service("web:1", end.delay(), more));
    bench.edit("a", spec -> spec.withImage("web:2"));
    run(10);
    end(end);
    run(5);
  }

  private boolean failsADeployment(End end) {
    DeploymentId id = bench.startedFor(5, service("web:1", end.delay(), WATCHED));
    int[] left = {3};
    Runnable endThreeTasks =
        () -> {
          if (left[0] > 0 && running().isPresent()) {
            left[0]--;
            end(end);
          }
        };
    return bench.end(id, endThreeTasks).failure() != null;
  }

  private boolean failsInAJob(End end) {
    afterOne(end, "mode: replicated-job");
    return JobRun.of(view(), bench.id("a"), now()).failed() > 0;
  }

  private TaskOutcomesTest afterOne(End end, String more) {
    bench.startedFor(10, service("web:1", end.delay(), more));
    end(end);
    run(5);
    return this;
  }

  @ParameterizedTest
  @CsvSource({"1m", "2m", "5m"})
  void aPeriodicServiceHasOneVerdict(String delay) {
    bench.deploy(service("ends:1", delay, ""));
    staysPeriodic(2_400); // until most of its tasks are forgotten
    bench.deploy(service("job:1", delay, "")); // By Swarm's rule, this update pauses.
    staysPeriodic(400);
    assertThat(marks()).isEmpty();
    assertThat(statistics().restarts()).isZero();
    assertThat(statistics().recoveries()).isZero();
  }

  private void staysPeriodic(int seconds) {
    for (int i = 0; i < seconds; i += 2) {
      assertThat(verdict()).startsWith("idle periodic");
      run(2);
    }
  }

  @Test
  void oneFailureOfAPeriodicServiceIsNoLoop() {
    bench.deploy(service("job:2", "2m", ""));
    run(1_200);
    runUntilATaskRuns();
    end(new End(TaskState.FAILED, "started", ""));
    run(5);
    assertThat(verdict()).startsWith("degraded restarting");
    assertThat(marks()).hasSize(1);
    run(130);
    assertThat(verdict()).startsWith("idle periodic");
  }

  @Test
  void aPeriodicServiceRecoversWithARunAlthoughItsTasksNeverRunTogether() {
    bench.deploy(service("job:2", "2m", ""));
    run(60);
    bench.edit("a", spec -> spec.withMode(new ServiceMode(new Replicated(2L), null, null, null)));
    run(1_200);
    runUntilATaskRuns();
    end(new End(TaskState.FAILED, "started", ""));
    run(400);
    assertThat(statistics().recoveries()).isOne();
    assertThat(statistics().failingSince()).isNull();
  }

  @Test
  void aCrashLoopWithALongDelayIsNotPeriodic() {
    bench.deploy(service("web:1", "2m", "update_config: {failure_action: continue}"));
    bench.edit("a", spec -> spec.withImage("crash:1"));
    run(1_200);
    assertThat(verdict()).startsWith("failing crash-loop");
    assertThat(marks()).hasSizeGreaterThan(5);
  }

  @Test
  void aPeriodicServiceDoesNotFailADeploymentThatWaitsForAJob() {
    DeploymentId id =
        bench.startedFor(
            600,
            service("job:2", "1m", "") + "b: {image: 'web:1', deploy: {mode: replicated-job}}");
    assertThat(bench.get(id).failure()).isNull();
  }

  @ParameterizedTest
  @CsvSource({
    "'{condition: none}', failed, interrupted, failing gave-up",
    "'{condition: none}', rejected, task rejected by constraint enforcer, failing gave-up",
    "'{condition: none}', complete, finished, idle completed",
    "'{delay: 1s, max_attempts: 1}', complete, finished, failing gave-up"
  })
  void deployAndHealthAgreeOnASlotThatStaysEmpty(
      String policy, String state, String message, String verdict) {
    String services = "a: {image: 'web:1', deploy: {restart_policy: %s}}".formatted(policy);
    DeploymentId id =
        bench.start(
            bench.draft(new DeploymentSpec("s", "", "", null, 120, false, false), "one", services));
    End end = new End(TaskState.parse(state), message, "");
    run(1);
    boolean failed = bench.end(id, () -> running().ifPresent(_ -> end(end))).failure() != null;
    assertThat(verdict()).startsWith(verdict);
    assertThat(failed).isEqualTo(verdict.startsWith("failing"));
  }

  @ParameterizedTest
  @CsvSource({"drain, true", "active, false"})
  void aGlobalJobIsCompleteWithoutAnInterruptedTaskOnlyIfItsNodeHasGone(
      String availability, boolean complete) {
    String job =
        "a: {image: 'web:1', deploy: {mode: global-job, restart_policy: {condition: none}}}";
    bench.start(bench.draft(new DeploymentSpec("s", "", "", null, 120, false, false), "one", job));
    run(10);
    NodeId node = Past.task(view(), running().orElseThrow()).nodeId();
    end(new End(TaskState.FAILED, "interrupted", ""));
    bench.availability(node, availability);
    while (running().isPresent()) {
      end(new End(TaskState.COMPLETE, "finished", ""));
    }
    run(5);
    assertThat(JobOutcome.isComplete(view(), bench.id("a"))).isEqualTo(complete);
    assertThat(verdict().startsWith("idle job-completed")).as(verdict()).isEqualTo(complete);
  }

  @Test
  void aTaskWhoseHealthCheckHasFailedDoesNotServe() {
    bench.deploy(service("web:1", "1s", ""));
    settle(status -> status.withError(now(), TaskStatus.UNHEALTHY));
    assertThat(verdict()).isEqualTo("degraded restarting: s_a.1 has failed its health check");
  }

  private static String service(String image, String delay, String more) {
    return "a: {image: '%s', deploy: {restart_policy: {delay: %s}, %s}}\n"
        .formatted(image, delay, more);
  }

  private void end(End end) {
    settle(was -> new TaskStatus(now(), end.state(), end.message(), null, null, was.portStatus()));
  }

  private void settle(UnaryOperator<TaskStatus> change) {
    TaskId id = running().orElseThrow();
    TaskStatus status = change.apply(Past.task(view(), id).status());
    bench.swarm.log().task(id, new SetTaskStatus(status), bench.swarm.user());
  }

  /** Returns the newest task that runs. */
  private Optional<TaskId> running() {
    return view().tasksOf(bench.id("a")).stream()
        .filter(
            id -> {
              Task task = Past.task(view(), id);
              return task.isRunnable() && task.state() == TaskState.RUNNING;
            })
        .max(Comparator.comparing(id -> Past.task(view(), id).createdAt()));
  }

  private void runUntilATaskRuns() {
    for (int i = 0; i < 200 && running().isEmpty(); i++) {
      run(1);
    }
  }

  private String verdict() {
    HealthVerdict verdict = ServiceHealth.of(view(), bench.id("a"), now()).verdict();
    return verdict.state() + " " + verdict.code() + ": " + verdict.reason();
  }

  private ServiceWeek statistics() {
    Instant start = bench.service("a").createdAt().minusSeconds(1);
    ServiceStatistics statistics =
        new ServiceStatistics(
            SwarmView.empty(), new Period(start, now()), List.of(), Optional.empty(), spec -> true);
    bench.swarm.log().log().forEach(statistics::apply);
    return statistics.finish().getFirst();
  }

  private List<String> marks() {
    return FailureMarks.of(view(), bench.swarm.log().log(), bench.id("a"));
  }

  private SwarmView view() {
    return bench.swarm.view();
  }

  private Instant now() {
    return bench.swarm.clock().instant();
  }

  private void run(int seconds) {
    bench.swarm.run(Duration.ofSeconds(seconds));
  }
}
