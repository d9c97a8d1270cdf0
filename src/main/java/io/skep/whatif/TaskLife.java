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
 * How a recorded task fared: how long each phase took, how it ended, and when the managers decided
 * on it. A task is in a phase several times if its node was away in between. Mutable while it is
 * recorded.
 */
final class TaskLife {
  /**
   * One phase.
   *
   * @param whole whether the node ended it with a report, rather than a decision of the managers,
   *     the loss of the node, or the end of the recording
   * @param end the report, if the task had ended; else null
   */
  record Span(Instant from, Instant until, boolean whole, @Nullable TaskStatus end) {
    Duration length() {
      return Duration.between(from, until);
    }

    Span startingAt(Instant other) {
      return new Span(other, other.plus(length()), whole, end);
    }
  }

  private final Map<Phase, List<Span>> spans = new EnumMap<>(Phase.class);

  private final Map<TaskState, Instant> desired = new EnumMap<>(TaskState.class);
  private @Nullable Instant created;
  private @Nullable Instant scheduled;
  private long revision;

  /** Records when the managers decided something about the task. */
  void decided(TaskEvent event, Instant now) {
    switch (event) {
      case TaskEvent.TaskCreated first -> {
        created = now;
        revision = first.revision();
      }
      case TaskEvent.TaskAssigned placed -> scheduled = scheduled == null ? now : scheduled;
      case TaskEvent.TaskDesired next -> desired.put(next.desired(), now);
      case TaskEvent.TaskStatusChanged other -> {
        if (scheduled == null && other.status().state() == TaskState.PENDING) {
          scheduled = now;
        }
      }
      case TaskEvent.TaskRemoved last -> {}
    }
  }

  /** Returns the revision of its service; 0 if it was created before the start. */
  long revision() {
    return revision;
  }

  /** Returns when the task was created; null if that was before the start. */
  @Nullable Instant created() {
    return created;
  }

  /**
   * Returns when the scheduler first chose a node for the task or found none; null if never, or
   * before the start.
   */
  @Nullable Instant scheduled() {
    return scheduled;
  }

  /** Returns when this became the desired state; null if never, or before the start. */
  @Nullable Instant desired(TaskState state) {
    return desired.get(state);
  }

  void add(Phase phase, Span span) {
    spans.computeIfAbsent(phase, first -> new ArrayList<>()).add(span);
  }

  /** Returns what happened when the task was in this phase, counted from 0. */
  Optional<Span> span(Phase phase, int time) {
    List<Span> all = spans.getOrDefault(phase, List.of());
    return time < all.size() ? Optional.of(all.get(time)) : Optional.empty();
  }

  /** Returns the time that the task ran until it ended by itself; empty if it did not. */
  Optional<Span> ownEnd() {
    return spans.getOrDefault(Phase.RUNNING, List.of()).stream()
        .filter(span -> span.end() != null)
        .findFirst();
  }
}
