package io.skep.audit.stats;

import io.skep.entity.task.Task;
import io.skep.entity.task.TaskEvent.TaskCreated;
import io.skep.entity.task.TaskOutcome;
import io.skep.model.NodeId;
import io.skep.model.spec.RestartPolicy;
import io.skep.model.spec.TaskSpec;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.TaskStatus;
import org.jspecify.annotations.Nullable;

/** The state of a task, as far as service statistics depend on it. */
final class TrackedTask {
  /**
   * Which of its service's counters include a task. It is {@code finished} if it has completed as
   * its restart policy expects, and {@code expected} if a global service counts it as desired.
   */
  record Counts(boolean running, boolean finished, boolean expected) {
    static final Counts NONE = new Counts(false, false, false);
  }

  final TrackedService service;
  final long slot;
  @Nullable NodeId node;
  TaskState desired;
  private boolean isRunning;
  private TaskOutcome outcome = TaskOutcome.NOT_ENDED;

  /** Whether there is no newer task in the slot. */
  boolean newest = true;

  /** How the service currently counts this task. */
  Counts counts = Counts.NONE;

  private final boolean mayFinish;
  private final boolean isPeriodic;

  private TrackedTask(
      TrackedService service, long slot, @Nullable NodeId node, TaskState desired, TaskSpec spec) {
    this.service = service;
    this.slot = slot;
    this.node = node;
    this.desired = desired;
    this.mayFinish = RestartPolicy.of(spec).expectsExit();
    this.isPeriodic = RestartPolicy.of(spec).isPeriodic();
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

  boolean hasCompletedPeriodicRun() {
    return isPeriodic && outcome == TaskOutcome.COMPLETED;
  }

  void observe(TaskStatus status) {
    isRunning = status.state() == TaskState.RUNNING;
    outcome = TaskOutcome.of(status);
  }

  /** Whether the task ended unplanned, regardless of who is at fault. */
  boolean hasFailed() {
    return switch (outcome) {
      case CRASHED, REJECTED, INTERRUPTED, NODE_LOST -> true;
      case COMPLETED -> !mayFinish;
      // WITHDRAWN: taken from an unhealthy node before it started
      case NOT_ENDED, EVICTED, WITHDRAWN, VOLUME_LOST, STOPPED -> false;
    };
  }

  /** Computes how the task counts. The node is null if the task has none or it was removed. */
  Counts computeCounts(@Nullable TrackedNode trackedNode) {
    boolean nodeUp = trackedNode != null && !trackedNode.isDown();
    boolean finished =
        newest && outcome == TaskOutcome.COMPLETED && mayFinish && desired != TaskState.REMOVE;
    boolean lost = desired == TaskState.SHUTDOWN && hasFailed(); // failed and told to stop
    return new Counts(
        desired.isWanted() && isRunning && nodeUp, // wanted: the task should run
        finished,
        newest
            && !finished
            && trackedNode != null
            && nodeUp
            && (desired.isWanted() || (lost && !trackedNode.isDrained())));
  }
}
