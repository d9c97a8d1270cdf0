package io.skep.agent.container;

import io.skep.agent.store.StoredTask;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.TaskStatus;
import io.skep.protocol.AssignedTask;
import io.skep.protocol.TaskReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * The agent's immutable in-memory state of a task. The task's state only moves forward.
 *
 * @param unreported the latest reports that the managers may not have stored yet
 * @param awaitsCredentials whether registry credentials, secrets or configs were lost in a restart
 *     of the daemon, so that the task cannot be prepared until the managers assign it again
 */
public record TaskRecord(
    AssignedTask task, TaskStatus status, List<TaskReport> unreported, boolean awaitsCredentials) {
  private static final int MAX_UNREPORTED = 32;

  public TaskRecord {
    int size = unreported.size();
    unreported = List.copyOf(unreported.subList(Math.max(0, size - MAX_UNREPORTED), size));
  }

  public static TaskRecord of(StoredTask stored) {
    return new TaskRecord(
        stored.task(), stored.status(), stored.unreported(), stored.authLeftOut());
  }

  public TaskState state() {
    return Objects.requireNonNullElse(status.state(), TaskState.NEW);
  }

  boolean hasContainer() {
    return status.hasContainerId();
  }

  /** Whether lost secrets or configs block a container whose creation waited for CSI volumes. */
  public boolean awaitsSecrets() {
    return awaitsCredentials && !task.dependencies().volumes().isEmpty() && !hasContainer();
  }

  /** Applies a new assignment. The desired state only moves forward, too. */
  public TaskRecord withAssignment(AssignedTask assignment) {
    TaskState previous = task.desired();
    boolean forward = assignment.desired().isAfter(previous);
    return new TaskRecord(
        forward ? assignment : assignment.withDesired(previous), status, unreported, false);
  }

  /**
   * Returns a report to send again if the assignment shows that the managers have lost it, as after
   * a restore from a backup. They would otherwise wait for it forever.
   */
  public List<TaskReport> lostReports(AssignedTask assignment) {
    TaskState managerState = Objects.requireNonNullElse(assignment.status().state(), TaskState.NEW);
    return unreported.isEmpty() && !managerState.isTerminal() && state().isAfter(managerState)
        ? List.of(new TaskReport(task.id(), status, assignment.causeIndex()))
        : List.of();
  }

  /** Reports each new status, with the log index of the event that caused the assignment. */
  public List<TaskReport> newReports(List<TaskStatus> observed) {
    return observed.stream()
        .filter(this::isNew)
        .map(each -> new TaskReport(task.id(), each, task.causeIndex()))
        .toList();
  }

  private boolean isNew(TaskStatus observed) {
    TaskState newState = Objects.requireNonNullElse(observed.state(), TaskState.NEW);
    if (state().isTerminal()) {
      return false;
    }
    // Keep a "waiting for ..." error until the task advances, or each inspection would clear it.
    boolean sameError =
        Objects.equals(observed.err(), status.err())
            || (observed.err() == null && status.isWaiting());
    return newState.isAfter(state())
        || (newState == state()
            && !(Objects.equals(observed.containerStatus(), status.containerStatus())
                && sameError));
  }

  public TaskRecord withReports(List<TaskReport> reports) {
    List<TaskReport> all = new ArrayList<>(unreported);
    all.addAll(reports);
    return new TaskRecord(
        task, reports.isEmpty() ? status : reports.getLast().status(), all, awaitsCredentials);
  }

  public TaskRecord withoutReport(TaskReport stored) {
    Stream<TaskReport> remaining = unreported.stream().filter(each -> !each.equals(stored));
    return new TaskRecord(task, status, remaining.toList(), awaitsCredentials);
  }

  public StoredTask toStoredTask() {
    return new StoredTask(task, status, unreported, awaitsCredentials);
  }
}
