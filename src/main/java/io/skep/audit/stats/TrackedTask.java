package io.skep.audit.stats;

import io.skep.entity.task.Task;
import io.skep.entity.task.TaskEvent.TaskCreated;
import io.skep.model.NodeId;
import io.skep.model.spec.RestartCondition;
import io.skep.model.spec.RestartPolicy;
import io.skep.model.spec.TaskSpec;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.TaskStatus;
import org.jspecify.annotations.Nullable;

/** What the statistics need to know of a task. */
final class TrackedTask {
  /** What a task counts as. */
  record Counts(boolean running, boolean finished, boolean expected) {
    static final Counts NOTHING = new Counts(false, false, false);
  }

  final TrackedService service;
  final long slot;
  @Nullable NodeId node;
  TaskState desired;
  TaskState state = TaskState.PENDING;

  /** Whether there is no newer task in the slot. */
  boolean newest = true;

  /** What the service counts it as at present. */
  Counts counts = Counts.NOTHING;

  private final boolean mayFinish;

  private TrackedTask(
      TrackedService service, long slot, @Nullable NodeId node, TaskState desired, TaskSpec spec) {
    this.service = service;
    this.slot = slot;
    this.node = node;
    this.desired = desired;
    RestartPolicy policy = spec.restartPolicy();
    String condition = policy == null ? null : policy.condition();
    this.mayFinish =
        RestartCondition.NONE.is(condition) || RestartCondition.ON_FAILURE.is(condition);
  }

  static TrackedTask of(TrackedService service, TaskCreated task) {
    return new TrackedTask(service, task.slot(), task.nodeId(), task.desired(), task.spec());
  }

  static TrackedTask of(TrackedService service, Task task) {
    TrackedTask tracked =
        new TrackedTask(service, task.slot(), task.nodeId(), task.desired(), task.spec());
    tracked.observe(task.status());
    return tracked;
  }

  /**
   * Sets the observed state. A task that a changed constraint or a sick node has moved counts as
   * stopped.
   */
  void observe(TaskStatus status) {
    TaskState seen = status.state() == null ? TaskState.NEW : status.state();
    state =
        TaskStatus.EVICTED.equals(status.message()) || status.isWithdrawal()
            ? TaskState.SHUTDOWN
            : seen;
  }

  /** Whether it should run. */
  boolean isWanted() {
    return !desired.isAfter(TaskState.COMPLETE);
  }

  /** Whether it ended although it should run on, or could not run at all. */
  boolean hasFailed() {
    return switch (state) {
      case FAILED, REJECTED, ORPHANED -> true;
      case COMPLETE -> !mayFinish;
      default -> false;
    };
  }

  /**
   * Returns what the task counts as.
   *
   * @param where its node; null if it has none or the node was removed
   */
  Counts counted(@Nullable TrackedNode where) {
    boolean reached = where != null && !where.isDown();
    boolean finished =
        newest && state == TaskState.COMPLETE && mayFinish && desired != TaskState.REMOVE;
    boolean lost = desired == TaskState.SHUTDOWN && hasFailed();
    return new Counts(
        isWanted() && state == TaskState.RUNNING && reached,
        finished,
        newest
            && !finished
            && where != null
            && reached
            && (isWanted() || (lost && !where.isDrained())));
  }
}
