package io.skep.agent;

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
 * @param awaitsAuth whether registry credentials, secrets or configs were lost in a restart of the
 *     daemon, so that the task cannot be prepared until the managers assign it again
 */
record TaskRecord(
    AssignedTask task, TaskStatus status, List<TaskReport> unreported, boolean awaitsAuth) {
  private static final int MOST_UNREPORTED = 32;

  TaskRecord {
    int size = unreported.size();
    unreported = List.copyOf(unreported.subList(Math.max(0, size - MOST_UNREPORTED), size));
  }

  static TaskRecord of(StoredTask stored) {
    return new TaskRecord(
        stored.task(), stored.status(), stored.unreported(), stored.authLeftOut());
  }

  TaskState state() {
    return Objects.requireNonNullElse(status.state(), TaskState.NEW);
  }

  /** Whether a container is known to have been created for the task. */
  boolean hasContainer() {
    return status.namesContainer();
  }

  /** Whether creating the container, which cluster volumes defer, needs lost secrets or configs. */
  boolean awaitsPayloads() {
    return awaitsAuth && !task.met().volumes().isEmpty() && !hasContainer();
  }

  /** Applies a new assignment. The desired state only moves forward, too. */
  TaskRecord ordered(AssignedTask order) {
    TaskState before = task.desired();
    boolean forward = order.desired().isAfter(before);
    return new TaskRecord(forward ? order : order.desiring(before), status, unreported, false);
  }

  /**
   * Returns a report to send again if the assignment shows that the managers have lost it, as after
   * a restore from a backup. They would otherwise wait for it forever.
   */
  List<TaskReport> lostBy(AssignedTask order) {
    TaskState known = Objects.requireNonNullElse(order.status().state(), TaskState.NEW);
    return unreported.isEmpty() && !known.isTerminal() && state().isAfter(known)
        ? List.of(new TaskReport(task.id(), status, order.causeIndex()))
        : List.of();
  }

  /** Returns a report for each status that differs from the current one. */
  List<TaskReport> news(List<TaskStatus> seen) {
    return seen.stream()
        .filter(this::isNew)
        .map(each -> new TaskReport(task.id(), each, task.causeIndex()))
        .toList();
  }

  private boolean isNew(TaskStatus seen) {
    TaskState to = Objects.requireNonNullElse(seen.state(), TaskState.NEW);
    if (state().isTerminal()) {
      return false;
    }
    // Keep a wait message until the task advances; otherwise each inspection would clear it.
    boolean sameError =
        Objects.equals(seen.err(), status.err()) || (seen.err() == null && status.isWaiting());
    return to.isAfter(state())
        || (to == state()
            && !(Objects.equals(seen.containerStatus(), status.containerStatus()) && sameError));
  }

  TaskRecord told(List<TaskReport> fresh) {
    List<TaskReport> all = new ArrayList<>(unreported);
    all.addAll(fresh);
    return new TaskRecord(
        task, fresh.isEmpty() ? status : fresh.getLast().status(), all, awaitsAuth);
  }

  TaskRecord without(TaskReport stored) {
    Stream<TaskReport> left = unreported.stream().filter(each -> !each.equals(stored));
    return new TaskRecord(task, status, left.toList(), awaitsAuth);
  }

  StoredTask stored() {
    return new StoredTask(task, status, unreported, awaitsAuth);
  }
}
