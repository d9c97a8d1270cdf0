package io.skep.orchestrator;

import io.skep.entity.node.Node;
import io.skep.entity.task.TaskOutcome;
import io.skep.model.NodeId;
import io.skep.model.spec.RestartPolicy;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.container.ContainerSpec;
import io.skep.state.RestartBackoff;
import io.skep.state.RestartHistory;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Decides which tasks are replaced when they end, when, and how often. The restart history is part
 * of the view (the replicated state), so that it survives a change of leader. A {@code cause} is
 * the log index of the event that led to a decision. A slot is one replica position of a service. A
 * task is "wanted" until it is told to stop, and "due" once its restart delay is over. A node must
 * be "vacated" if it is removed, down, leaving or past its drain deadline.
 */
final class RestartSupervisor {
  /** How long a replacement waits for the old task to stop. */
  static final Duration STOP_TIMEOUT = Duration.ofMinutes(1);

  private final ServiceContext service;

  RestartSupervisor(ServiceContext service) {
    this.service = service;
  }

  /** Replaces tasks that should run but have ended or lost their node, and starts due ones. */
  void reconcile(SlotTasks slot, boolean startFirst) {
    for (SlotTask task : slot.wantedTasks()) {
      if (task.hasEnded() || mustLeave(task)) {
        if (service.isJob() && task.task().state() == TaskState.COMPLETE) {
          continue;
        }
        replace(slot, task);
      } else if (task.task().desired() == TaskState.READY) {
        startIfDue(slot, task, startFirst);
      }
    }
  }

  /** Whether the task must leave its node. In a drain, a started job task may finish first. */
  boolean mustLeave(SlotTask task) {
    NodeId node = task.task().nodeId();
    if (!service.isJob() || !service.isDraining(node)) {
      return service.mustVacate(node);
    }
    if (task.task().desired() != TaskState.COMPLETE || task.task().state() == TaskState.PENDING) {
      return true;
    }
    service.deferDrain(task, DrainWaitReason.JOB);
    return false;
  }

  private void replace(SlotTasks slot, SlotTask task) {
    if (task.task().desired() == TaskState.READY && !isDue(task)) {
      // The task failed during its restart delay. Waits out that delay to avoid a tight loop.
      return;
    }
    NodeId node = task.task().nodeId();
    long cause =
        task.hasEnded() || node == null ? task.versioned().index() : service.vacateCauseIndex(node);
    if (!slot.hasNewerWanted(task) && mayRestart(slot, task)) {
      service.createReadyTask(
          slot.slot().number(),
          slot.slot().node(),
          service
              .now()
              .plus(
                  task.task().countsAsAttempt()
                      ? RestartBackoff.delayAfter(service.view(), task.versioned(), service.now())
                      : Duration.ZERO),
          task.id(),
          cause);
    }
    service.plan().setDesired(task, TaskState.SHUTDOWN, cause);
  }

  /**
   * Whether the restart policy allows a replacement for this task once it has ended. A task that
   * was interrupted or lost its node is not a failed attempt, because its program did not exit.
   */
  boolean mayRestart(SlotTasks slot, SlotTask task) {
    if (task.task().outcome() == TaskOutcome.WITHDRAWN) {
      return true; // The task was unassigned from its node before it started.
    }
    RestartPolicy policy = RestartPolicy.of(task.task().spec());
    boolean isDone =
        task.task().outcome() == TaskOutcome.COMPLETED
            && (service.isJob() || !policy.alwaysRestarts());
    if (policy.neverRestarts() || isDone) {
      return false;
    }
    long maxAttempts = policy.attemptLimit();
    if (maxAttempts == 0 || !task.task().countsAsAttempt()) {
      return true;
    }
    Optional<RestartHistory> history =
        service
            .view()
            .restartsOf(slot.slot())
            .filter(
                each ->
                    each.revision() == task.task().revision()
                        || each.revision() == service.service().revision());
    return history.isEmpty() || restartsInWindow(history.get(), policy, task) < maxAttempts;
  }

  private long restartsInWindow(RestartHistory history, RestartPolicy policy, SlotTask task) {
    Long windowNanos = policy.window();
    if (windowNanos == null || windowNanos == 0) {
      return history.restarts().size();
    }
    Instant ended = task.task().endedAt();
    Instant until = ended == null ? service.now() : ended;
    Instant from = until.minusNanos(windowNanos);
    return history.restarts().stream()
        .filter(time -> !time.isBefore(from) && !time.isAfter(until))
        .count();
  }

  /** Returns the policy's restart delay, or zero if the task did not fail but was interrupted. */
  Duration delay(SlotTask task) {
    return task.task().countsAsAttempt()
        ? RestartPolicy.of(task.task().spec()).delayOrDefault()
        : Duration.ZERO;
  }

  private boolean isDue(SlotTask task) {
    return service.isDueElseSchedule(
        RestartBackoff.earliestStart(service.view(), task.versioned()));
  }

  private void startIfDue(SlotTasks slot, SlotTask task, boolean startFirst) {
    if (!isDue(task)) {
      return;
    }
    SlotTask blocker = blocker(slot, task, startFirst);
    if (blocker == null) {
      service.plan().setDesired(task, service.targetState(), causeOfStart(slot, task));
      return;
    }
    if (!blocker.isWanted()
        && service.isDueElseSchedule(stopTimeoutStart(task, blocker).plus(STOP_TIMEOUT))) {
      service.plan().setDesired(task, service.targetState(), blocker.versioned().index());
    }
  }

  /**
   * Returns the task that must stop first: the replaced one, or during an update any older one;
   * null if there is none. Prefers one not yet told to stop, because that wait has no timeout.
   */
  private @Nullable SlotTask blocker(SlotTasks slot, SlotTask task, boolean startFirst) {
    return slot.olderThan(task).stream()
        .filter(other -> task.isMadeByUpdate() ? !startFirst : blocksStart(other, task))
        .filter(other -> other.isWanted() || !service.hasStopped(other))
        .max(Comparator.comparing(SlotTask::isWanted))
        .orElse(null);
  }

  /**
   * Returns when the timeout for the blocker's stop begins. In a drain, the replacement may be much
   * older than the order to stop, so the timeout begins two grace periods after that order: one for
   * open requests, and one after the signal.
   */
  private Instant stopTimeoutStart(SlotTask task, SlotTask blocker) {
    Instant created = task.task().createdAt();
    Node node = service.node(blocker.task().nodeId());
    if (task.task().replaces() == null || node == null || node.isLeaving()) {
      return created;
    }
    long graceNanos =
        Optional.ofNullable(blocker.task().spec().containerSpec())
            .map(ContainerSpec::stopGracePeriod)
            .filter(_ -> !node.isSilent()) // only if the node still responds
            .orElse(0L);
    return Collections.max(
        List.of(created, blocker.task().updatedAt().plusNanos(graceNanos).plusNanos(graceNanos)));
  }

  /**
   * Whether the task must wait for {@code other}: the task that it replaces, or one that is
   * stopping on a drained node, which may outlast its first replacement.
   */
  private boolean blocksStart(SlotTask other, SlotTask task) {
    return other.id().equals(task.task().replaces())
        || (!other.isWanted() && service.isDrained(other.task().nodeId()));
  }

  /** Returns the log index of the task's creation or of an older task's end, whichever is last. */
  private static long causeOfStart(SlotTasks slot, SlotTask task) {
    return slot.olderThan(task).stream()
        .filter(SlotTask::hasEnded)
        .mapToLong(other -> other.versioned().index())
        .reduce(task.versioned().createdIndex(), Math::max);
  }
}
