package io.skep.audit.stats;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.entity.node.NodeEvent;
import io.skep.entity.node.NodeState;
import io.skep.entity.node.NodeStatus;
import io.skep.entity.service.ServiceEvent.ServiceCreated;
import io.skep.entity.service.ServiceEvent.ServiceRemoved;
import io.skep.entity.service.ServiceEvent.ServiceRolledBack;
import io.skep.entity.service.ServiceEvent.ServiceUpdated;
import io.skep.entity.service.ServiceEvent.UpdateStatusChanged;
import io.skep.entity.task.TaskEvent.TaskAssigned;
import io.skep.entity.task.TaskEvent.TaskCreated;
import io.skep.entity.task.TaskEvent.TaskDesired;
import io.skep.entity.task.TaskEvent.TaskRemoved;
import io.skep.entity.task.TaskEvent.TaskStatusChanged;
import io.skep.model.Cause;
import io.skep.model.Meta;
import io.skep.model.NodeId;
import io.skep.model.Principal;
import io.skep.model.Recorded;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.spec.ReplicatedJob;
import io.skep.model.spec.RestartPolicy;
import io.skep.model.spec.ServiceMode;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskSpec;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.TaskStatus;
import io.skep.model.spec.UpdateState;
import io.skep.model.spec.UpdateStatus;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.testdata.Specs;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Each definition, by a history of a few events at known seconds. */
final class ServiceStatisticsTest {
  private static final Instant MONDAY = Instant.parse("2026-03-02T00:00:00Z");
  private static final long WEEK = Duration.ofDays(7).toSeconds();
  private static final String WEB = "service|s1";

  private final List<LoggedEvent> log = new ArrayList<>();
  private long second;

  @BeforeEach
  void twoNodes() {
    log("node|n1", joined("active"));
    log("node|n2", joined("active"));
  }

  @Test
  void aServiceIsAvailableWhileOneTaskRunsAndCompleteWhileAllDo() {
    log(WEB, new ServiceCreated(Specs.service("web", 2)));
    at(10);
    run("a", 1, "n1", null);
    at(15);
    run("b", 2, "n2", null);
    assertThat(until(100)).isEqualTo(week(100, 90, 85, 0));
  }

  @Test
  void aServiceScaledToZeroOrRemovedIsNotDown() {
    log(WEB, new ServiceCreated(Specs.service("web", 1)));
    run("a", 1, "n1", null);
    at(20);
    log(WEB, new ServiceUpdated(Specs.service("web", 0)));
    log("task|a", new TaskDesired(TaskState.REMOVE));
    at(21);
    state("a", TaskState.SHUTDOWN);
    log("task|a", new TaskRemoved());
    at(50);
    log(WEB, new ServiceUpdated(Specs.service("web", 1)));
    at(53);
    run("b", 1, "n1", null);
    at(60);
    log(WEB, new ServiceRemoved());
    assertThat(until(100)).isEqualTo(week(30, 27, 27, 0));
  }

  @Test
  void aServiceThatIsCreatedAgainIsTheSameOne() {
    log(WEB, new ServiceCreated(Specs.service("web", 1)));
    run("a", 1, "n1", null);
    at(20);
    log(WEB, new ServiceRemoved());
    at(40);
    log("service|s2", new ServiceCreated(Specs.service("web", 1)));
    at(42);
    log("task|b", created("s2", 1, null, null, Specs.task("x")));
    log("task|b", assigned("n1"));
    state("b", TaskState.RUNNING);
    assertThat(until(100)).isEqualTo(week(80, 78, 78, 0));
    assertThat(all(100, Optional.of("s2"))).containsExactly(week(60, 58, 58, 0));
    assertThat(all(100, Optional.of("web"))).containsExactly(week(80, 78, 78, 0));
    assertThat(all(100, Optional.of("we"))).isEmpty();
  }

  @Test
  void aFailedTaskIsARestartAndTheTimeToRecoverEndsWhenAllRunAgain() {
    log(WEB, new ServiceCreated(Specs.service("web", 1)));
    run("a", 1, "n1", null);
    at(10);
    state("a", TaskState.FAILED);
    log("task|b", created("s1", 1, null, "a", Specs.task("x")));
    log("task|a", new TaskDesired(TaskState.SHUTDOWN));
    at(12);
    log("task|b", assigned("n1"));
    state("b", TaskState.REJECTED);
    at(15);
    run("c", 1, "n1", "b");
    at(20);
    state("c", TaskState.COMPLETE);
    at(21);
    run("d", 1, "n1", "c");
    assertThat(until(100)).isEqualTo(recovered(week(100, 94, 94, 3), 2, 3, 5));
  }

  @Test
  void aServiceThatHasNotRecoveredSaysSinceWhen() {
    log(WEB, new ServiceCreated(Specs.service("web", 2)));
    run("a", 1, "n1", null);
    run("b", 2, "n2", null);
    at(10);
    state("b", TaskState.FAILED);
    ServiceWeek week = until(100);
    assertThat(week.failingSince()).isEqualTo(MONDAY.plusSeconds(10));
    assertThat(week.recoveries()).isZero();
    assertThat(week.available()).isEqualTo(Duration.ofSeconds(100));
    assertThat(week.complete()).isEqualTo(Duration.ofSeconds(10));
  }

  @Test
  void anUpdateIsNeitherARestartNorAFailure() {
    log(WEB, new ServiceCreated(Specs.service("web", 1)));
    run("a", 1, "n1", null);
    at(10);
    log(WEB, new ServiceUpdated(Specs.service("web", 1)));
    update(UpdateState.UPDATING);
    log("task|b", created("s1", 1, null, null, Specs.task("x")));
    log("task|a", new TaskDesired(TaskState.SHUTDOWN));
    at(12);
    state("a", TaskState.SHUTDOWN);
    at(14);
    log("task|b", assigned("n1"));
    state("b", TaskState.RUNNING);
    at(20);
    update(UpdateState.COMPLETED);
    assertThat(until(100)).isEqualTo(updated(week(100, 96, 96, 0), 1, 0));
  }

  @Test
  void anUpdateFailsIfItIsPausedOrRolledBackAndHasNoResultIfAnotherFollows() {
    log(WEB, new ServiceCreated(Specs.service("web", 1)));
    run("a", 1, "n1", null);
    log(WEB, new ServiceUpdated(Specs.service("web", 1)));
    update(UpdateState.UPDATING);
    update(UpdateState.PAUSED);
    log(WEB, new ServiceUpdated(Specs.service("web", 1)));
    update(UpdateState.UPDATING);
    log(WEB, new ServiceUpdated(Specs.service("web", 1)));
    update(UpdateState.UPDATING);
    UpdateStatus back = new UpdateStatus(UpdateState.ROLLBACK_STARTED, null, null, null);
    log(WEB, new ServiceRolledBack(Specs.service("web", 1), null, back));
    update(UpdateState.ROLLBACK_COMPLETED);
    log(WEB, new ServiceUpdated(Specs.service("web", 1)));
    update(UpdateState.UPDATING);
    update(UpdateState.COMPLETED);
    assertThat(until(100)).isEqualTo(updated(week(100, 100, 100, 0), 3, 2));
  }

  @Test
  void aTaskThatMovesFromADrainedNodeIsNoRestart() {
    log(WEB, new ServiceCreated(Specs.service("web", 1)));
    run("a", 1, "n1", null);
    at(10);
    log("node|n1", new NodeEvent.NodeUpdated(Specs.node("drain")));
    log("task|b", created("s1", 1, null, "a", Specs.task("x")));
    log("task|a", new TaskDesired(TaskState.SHUTDOWN));
    at(13);
    log("task|b", assigned("n2"));
    state("b", TaskState.RUNNING);
    assertThat(until(100)).isEqualTo(week(100, 97, 97, 0));
  }

  @Test
  void aTaskThatAChangedConstraintMovesIsNoRestart() {
    log(WEB, new ServiceCreated(Specs.service("web", 1)));
    run("a", 1, "n1", null);
    at(10);
    log("task|a", new TaskStatusChanged(status(TaskState.REJECTED, TaskStatus.EVICTED)));
    at(13);
    run("b", 1, "n2", "a");
    assertThat(until(100)).isEqualTo(week(100, 97, 97, 0));
  }

  @Test
  void aTaskOnANodeThatIsDownDoesNotRunAndItsReplacementIsARestart() {
    log(WEB, new ServiceCreated(Specs.service("web", 2)));
    run("a", 1, "n1", null);
    run("b", 2, "n2", null);
    at(10);
    log("node|n1", down());
    log("task|c", created("s1", 1, null, "a", Specs.task("x")));
    log("task|a", new TaskDesired(TaskState.SHUTDOWN));
    at(14);
    log("task|c", assigned("n2"));
    state("c", TaskState.RUNNING);
    assertThat(until(100)).isEqualTo(recovered(week(100, 100, 96, 1), 1, 4, 4));
  }

  @Test
  void aGlobalServiceIsNotMissedOnANodeThatIsDownAsInTheListOfServices() {
    log(WEB, new ServiceCreated(Specs.globalService("web")));
    runGlobal("a", "n1");
    runGlobal("b", "n2");
    at(10);
    log("node|n1", down());
    log("task|a", new TaskDesired(TaskState.SHUTDOWN));
    at(30);
    log("node|n1", new NodeEvent.NodeUpdated(Specs.node("drain")));
    assertThat(until(100)).isEqualTo(week(100, 100, 100, 0));
  }

  @Test
  void aTaskThatMayFinishIsNotMissedOnceItHas() {
    log(WEB, new ServiceCreated(Specs.service("web", 1)));
    RestartPolicy once = new RestartPolicy("none", null, null, null);
    TaskSpec plain = Specs.task("x");
    TaskSpec spec =
        new TaskSpec(plain.containerSpec(), null, null, null, once, null, null, null, 0, null);
    log("task|a", created("s1", 1, null, null, spec));
    log("task|a", assigned("n1"));
    state("a", TaskState.RUNNING);
    at(10);
    state("a", TaskState.COMPLETE);
    log("task|a", new TaskDesired(TaskState.SHUTDOWN));
    assertThat(until(100)).isEqualTo(week(10, 10, 10, 0));
  }

  @Test
  void aJobOnlyHasRestarts() {
    ServiceSpec plain = Specs.service("web", 1);
    ServiceMode job = new ServiceMode(null, null, new ReplicatedJob(1L, 1L), null);
    log(
        WEB,
        new ServiceCreated(
            new ServiceSpec("web", Map.of(), plain.taskTemplate(), job, null, null, null, null)));
    run("a", 0, "n1", null);
    state("a", TaskState.FAILED);
    at(10);
    run("b", 0, "n1", "a");
    state("b", TaskState.COMPLETE);
    assertThat(until(100)).isEqualTo(week(0, 0, 0, 1));
  }

  private void anOutageAtTheEndOfAWeek() {
    log(WEB, new ServiceCreated(Specs.service("web", 1)));
    run("a", 1, "n1", null);
    at(WEEK - 10);
    state("a", TaskState.FAILED);
    at(WEEK + 20);
    run("b", 1, "n1", "a");
  }

  @Test
  void eachWeekHasItsShareAndTheLastIsNotOver() {
    anOutageAtTheEndOfAWeek();
    assertThat(all(2 * WEEK + 5, Optional.empty()))
        .containsExactly(
            recovered(week(WEEK, WEEK - 10, WEEK - 10, 0), 1, 30, 30),
            of(LocalDate.parse("2026-03-09"), WEEK, WEEK - 20, WEEK - 20, 1),
            of(LocalDate.parse("2026-03-16"), 5, 5, 5, 0));
  }

  @Test
  void aPeriodThatBeginsLaterHasTheSameWeeks() {
    anOutageAtTheEndOfAWeek();
    SwarmView before = SwarmView.empty().applyAll(log.subList(0, log.size() - 3));
    ServiceStatistics statistics =
        new ServiceStatistics(
            before,
            new Period(MONDAY.plusSeconds(WEEK), MONDAY.plusSeconds(2 * WEEK + 5)),
            List.of(),
            Optional.empty(),
            spec -> true);
    log.subList(log.size() - 3, log.size()).forEach(statistics::apply);
    assertThat(statistics.finish()).isEqualTo(all(2 * WEEK + 5, Optional.empty()).subList(1, 3));
  }

  /** The second leader's clock is 5 s behind: its first event is at 97 instead of 102. */
  @Test
  void aClockThatIsBehindDoesNotChangeHowLongAServiceWasDown() {
    log(WEB, new ServiceCreated(Specs.service("web", 2)));
    run("a", 1, "n1", null);
    at(100);
    run("b", 2, "n1", null);
    at(97);
    state("a", TaskState.FAILED);
    state("b", TaskState.FAILED);
    at(105);
    run("c", 1, "n1", "a");
    run("d", 2, "n1", "b");
    assertThat(until(200)).isEqualTo(recovered(week(200, 192, 92, 2), 1, 8, 8));
  }

  private void at(long time) {
    second = time;
  }

  private void log(String persistenceId, Object event) {
    Meta meta =
        new Meta(MONDAY.plusSeconds(second), Principal.system("test"), Cause.command("r", "test"));
    log.add(new LoggedEvent(log.size() + 1L, persistenceId, new Recorded<>(meta, event)));
  }

  private void run(String id, long slot, String node, @Nullable String replaces) {
    log("task|" + id, created("s1", slot, null, replaces, Specs.task("x")));
    log("task|" + id, assigned(node));
    state(id, TaskState.RUNNING);
  }

  private void runGlobal(String id, String node) {
    log("task|" + id, created("s1", 0, new NodeId(node), null, Specs.task("x")));
    log("task|" + id, assigned(node));
    state(id, TaskState.RUNNING);
  }

  private void state(String id, TaskState state) {
    log("task|" + id, new TaskStatusChanged(status(state, null)));
  }

  private void update(UpdateState state) {
    log(WEB, new UpdateStatusChanged(new UpdateStatus(state, null, null, null)));
  }

  private static TaskStatus status(TaskState state, @Nullable String message) {
    return new TaskStatus(MONDAY, state, message, null, null, null);
  }

  private static TaskAssigned assigned(String node) {
    return new TaskAssigned(new NodeId(node), status(TaskState.ASSIGNED, null), null);
  }

  private static TaskCreated created(
      String service, long slot, @Nullable NodeId node, @Nullable String replaces, TaskSpec spec) {
    return new TaskCreated(
        new ServiceId(service),
        "web",
        Map.of(),
        slot,
        node,
        1,
        spec,
        null,
        TaskState.RUNNING,
        null,
        replaces == null ? null : new TaskId(replaces));
  }

  private static NodeEvent joined(String availability) {
    return new NodeEvent.NodeJoined(
        Specs.node(availability), null, new NodeStatus(NodeState.READY, null, null), null);
  }

  private static NodeEvent down() {
    return new NodeEvent.NodeStatusChanged(new NodeStatus(NodeState.DOWN, "silent", null));
  }

  private ServiceWeek until(long end) {
    List<ServiceWeek> all = all(end, Optional.empty());
    assertThat(all).hasSize(1);
    return all.getFirst();
  }

  private List<ServiceWeek> all(long end, Optional<String> service) {
    ServiceStatistics statistics =
        new ServiceStatistics(
            SwarmView.empty(),
            new Period(MONDAY, MONDAY.plusSeconds(end)),
            List.of(),
            service,
            spec -> true);
    log.forEach(statistics::apply);
    return statistics.finish();
  }

  private static ServiceWeek week(long wanted, long available, long complete, long restarts) {
    return of(LocalDate.parse("2026-03-02"), wanted, available, complete, restarts);
  }

  private static ServiceWeek of(
      LocalDate monday, long wanted, long available, long complete, long restarts) {
    return new ServiceWeek(
        "web",
        monday,
        Duration.ofSeconds(wanted),
        Duration.ofSeconds(available),
        Duration.ofSeconds(complete),
        restarts,
        0,
        0,
        0,
        null,
        null,
        null);
  }

  private static ServiceWeek updated(ServiceWeek week, long updates, long failed) {
    return new ServiceWeek(
        week.service(),
        week.monday(),
        week.wanted(),
        week.available(),
        week.complete(),
        week.restarts(),
        updates,
        failed,
        0,
        null,
        null,
        null);
  }

  private static ServiceWeek recovered(ServiceWeek week, long times, long median, long longest) {
    return new ServiceWeek(
        week.service(),
        week.monday(),
        week.wanted(),
        week.available(),
        week.complete(),
        week.restarts(),
        0,
        0,
        times,
        Duration.ofSeconds(median),
        Duration.ofSeconds(longest),
        null);
  }
}
