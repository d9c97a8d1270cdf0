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
 * of the replicated state, so that it survives a change of leader.
 */
final class RestartSupervisor {
  /** How long a replacement waits for the old task to stop. */
  static final Duration LONGEST_WAIT = Duration.ofMinutes(1);

  private final ServiceContext service;

  RestartSupervisor(ServiceContext service) {
    this.service = service;
  }

  /** Replaces tasks that have ended or lost their node, and starts waiting tasks when due. */
  void tend(SlotTasks slot, boolean startFirst) {
    for (SlotTask task : slot.wanted()) {
      if (task.hasEnded() || mustLeave(task)) {
        if (service.isJob() && task.task().state() == TaskState.COMPLETE) {
          continue;
        }
        replace(slot, task);
      } else if (task.task().desired() == TaskState.READY) {
        promote(slot, task, startFirst);
      }
    }
  }

  /** Whether the task must leave its node. In a drain, a started job task may finish first. */
  boolean mustLeave(SlotTask task) {
    NodeId node = task.task().nodeId();
    if (!service.isJob() || !service.isDraining(node)) {
      return service.isInvalid(node);
    }
    if (task.task().desired() != TaskState.COMPLETE || task.task().state() == TaskState.PENDING) {
      return true;
    }
    service.keep(task, DrainWait.JOB);
    return false;
  }

  private void replace(SlotTasks slot, SlotTask task) {
    if (task.task().desired() == TaskState.READY && !isDue(task)) {
      // The task failed during its restart delay. Waits out that delay to avoid a tight loop.
      return;
    }
    NodeId node = task.task().nodeId();
    long cause =
        task.hasEnded() || node == null ? task.entry().index() : service.causeOfInvalid(node);
    if (!slot.hasWantedAfter(task) && mayRestart(slot, task)) {
      service.createWaiting(
          slot.slot().number(),
          slot.slot().node(),
          service
              .now()
              .plus(
                  task.task().countsAsAttempt()
                      ? RestartBackoff.after(service.view(), task.entry(), service.now())
                      : Duration.ZERO),
          task.id(),
          cause);
    }
    service.draft().desire(task, TaskState.SHUTDOWN, cause);
  }

  /**
   * Whether the restart policy allows a replacement for this task once it has ended. A task that
   * was interrupted or lost its node is not a failed attempt, because its program did not exit.
   */
  boolean mayRestart(SlotTasks slot, SlotTask task) {
    if (task.task().outcome() == TaskOutcome.WITHDRAWN) {
      return true; // The task was taken from its node before it started.
    }
    RestartPolicy policy = RestartPolicy.of(task.task().spec());
    boolean isDone =
        task.task().outcome() == TaskOutcome.COMPLETED
            && (service.isJob() || !policy.alwaysRestarts());
    if (policy.neverRestarts() || isDone) {
      return false;
    }
    long attempts = policy.attemptLimit();
    if (attempts == 0 || !task.task().countsAsAttempt()) {
      return true;
    }
    Optional<RestartHistory> history =
        service
            .view()
            .restartsOf(slot.slot())
            .filter(
                seen ->
                    seen.revision() == task.task().revision()
                        || seen.revision() == service.service().revision());
    return history.isEmpty() || restarts(history.get(), policy, task) < attempts;
  }

  private long restarts(RestartHistory history, RestartPolicy policy, SlotTask task) {
    Long window = policy.window();
    if (window == null || window == 0) {
      return history.restarts().size();
    }
    Instant ended = task.task().endedAt();
    Instant until = ended == null ? service.now() : ended;
    Instant from = until.minusNanos(window);
    return history.restarts().stream()
        .filter(time -> !time.isBefore(from) && !time.isAfter(until))
        .count();
  }

  /** Returns the policy's delay, which is for failing programs: none after an interruption. */
  Duration delay(SlotTask task) {
    return task.task().countsAsAttempt()
        ? RestartPolicy.of(task.task().spec()).delayOrDefault()
        : Duration.ZERO;
  }

  private boolean isDue(SlotTask task) {
    return service.hasCome(RestartBackoff.due(service.view(), task.entry()));
  }

  private void promote(SlotTasks slot, SlotTask task, boolean startFirst) {
    if (!isDue(task)) {
      return;
    }
    SlotTask blocker = blocker(slot, task, startFirst);
    if (blocker == null) {
      service.draft().desire(task, service.goal(), causeOfPromotion(slot, task));
      return;
    }
    if (!blocker.isWanted() && service.hasCome(waitsFrom(task, blocker).plus(LONGEST_WAIT))) {
      service.draft().desire(task, service.goal(), blocker.entry().index());
    }
  }

  /**
   * Returns the task that must stop first: the replaced one, or during an update any older one;
   * null if there is none. Prefers one not yet told to stop, because that wait has no timeout.
   */
  private @Nullable SlotTask blocker(SlotTasks slot, SlotTask task, boolean startFirst) {
    return slot.before(task).stream()
        .filter(other -> task.isMadeByUpdate() ? !startFirst : precedes(other, task))
        .filter(other -> other.isWanted() || !service.hasStopped(other))
        .max(Comparator.comparing(SlotTask::isWanted))
        .orElse(null);
  }

  /**
   * Returns when the timeout for the blocker's stop begins. In a drain, the replacement may be much
   * older than the order to stop, so the timeout begins two grace periods after that order: one for
   * open requests, and one after the signal.
   */
  private Instant waitsFrom(SlotTask task, SlotTask blocker) {
    Instant created = task.task().createdAt();
    Node node = service.node(blocker.task().nodeId());
    if (task.task().replaces() == null || node == null || node.isLeaving()) {
      return created;
    }
    long grace =
        Optional.ofNullable(blocker.task().spec().containerSpec())
            .map(ContainerSpec::stopGracePeriod)
            .filter(_ -> !node.isSilent())
            .orElse(0L);
    return Collections.max(
        List.of(created, blocker.task().updatedAt().plusNanos(grace).plusNanos(grace)));
  }

  /**
   * Whether the task must wait for {@code other}: the task that it replaces, or one that is
   * stopping on a drained node, which may outlast its first replacement.
   */
  private boolean precedes(SlotTask other, SlotTask task) {
    return other.id().equals(task.task().replaces())
        || (!other.isWanted() && service.isDrained(other.task().nodeId()));
  }

  /** Returns the index of the last event waited for: the task's creation or an older task's end. */
  private static long causeOfPromotion(SlotTasks slot, SlotTask task) {
    return slot.before(task).stream()
        .filter(SlotTask::hasEnded)
        .mapToLong(other -> other.entry().index())
        .reduce(task.entry().createdIndex(), Math::max);
  }
}
