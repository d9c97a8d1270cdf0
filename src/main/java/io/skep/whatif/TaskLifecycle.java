package io.skep.whatif;

import io.skep.entity.task.TaskEvent;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.TaskStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The lifecycle of a task in a recorded period of the log, which a simulation imitates: how long
 * each phase (such as starting) took, how the task ended, and when the managers decided on it. A
 * phase occurs several times if the node was disconnected in between. Mutable while recording.
 */
final class TaskLifecycle {
  /**
   * One occurrence of a phase. It is ended by a report from the node, or else by a decision of the
   * managers, the node's loss or the recording's end. {@code endStatus} is set if the task ended
   * too.
   */
  record Span(Instant from, Instant until, boolean endedByReport, @Nullable TaskStatus endStatus) {
    Duration length() {
      return Duration.between(from, until);
    }

    Span startingAt(Instant other) {
      return new Span(other, other.plus(length()), endedByReport, endStatus);
    }
  }

  private final Map<Phase, List<Span>> spans = new EnumMap<>(Phase.class);
  private final Map<TaskState, Instant> desiredSince = new EnumMap<>(TaskState.class);
  private @Nullable Instant created;
  private @Nullable Instant scheduled;
  private long revision;

  void recordDecision(TaskEvent event, Instant now) {
    switch (event) {
      case TaskEvent.TaskCreated taskCreated -> {
        created = now;
        revision = taskCreated.revision();
      }
      case TaskEvent.TaskAssigned assigned -> scheduled = scheduled == null ? now : scheduled;
      case TaskEvent.TaskDesired desiredChange -> desiredSince.put(desiredChange.desired(), now);
      case TaskEvent.TaskStatusChanged statusChange -> {
        if (scheduled == null && statusChange.status().state() == TaskState.PENDING) {
          scheduled = now;
        }
      }
      case TaskEvent.TaskRemoved removed -> {}
    }
  }

  /** Returns the task's service revision; 0 if it was created before the recording. */
  long revision() {
    return revision;
  }

  /** Null if the task was created before the recording. */
  @Nullable Instant createdAt() {
    return created;
  }

  /** Returns when the scheduler first tried to place the task; null if not during the recording. */
  @Nullable Instant scheduledAt() {
    return scheduled;
  }

  /** Returns when the state became the desired state; null if not during the recording. */
  @Nullable Instant becameDesiredAt(TaskState state) {
    return desiredSince.get(state);
  }

  void add(Phase phase, Span span) {
    spans.computeIfAbsent(phase, first -> new ArrayList<>()).add(span);
  }

  /** Returns the given occurrence of a phase, counted from 0. */
  Optional<Span> span(Phase phase, int occurrence) {
    List<Span> all = spans.getOrDefault(phase, List.of());
    return occurrence < all.size() ? Optional.of(all.get(occurrence)) : Optional.empty();
  }

  /** Returns the running phase in which the task exited on its own; empty if it did not. */
  Optional<Span> runUntilExit() {
    return spans.getOrDefault(Phase.RUNNING, List.of()).stream()
        .filter(span -> span.endStatus() != null)
        .findFirst();
  }
}
