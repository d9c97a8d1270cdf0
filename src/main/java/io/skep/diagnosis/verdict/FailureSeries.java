package io.skep.diagnosis.verdict;

import io.skep.entity.service.Service;
import io.skep.entity.task.Task;
import io.skep.model.TaskId;
import io.skep.model.spec.RestartPolicy;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.TaskStatus;
import io.skep.state.RestartHistory;
import io.skep.state.SwarmView;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The latest failures of a slot's present spec that followed each other closely.
 *
 * <p>They are taken from the slot's restarts as well as from its ended tasks: the former begin anew
 * with each revision, even a scaling, and of the latter the swarm may keep none.
 *
 * @param count how many there were; at least one
 * @param isWhole false if there may have been more, which the view has forgotten
 * @param proof how long a task must run to end the series
 * @param last the last task that failed; null if the view does not have it any more
 */
record FailureSeries(
    int count, boolean isWhole, Instant latest, Duration proof, SlotHistory.@Nullable Entry last) {
  /** Failures that are further apart, without the restart delay, are not of one series. */
  private static final Duration LONGEST_GAP = Duration.ofMinutes(30);

  private static final Duration SHORTEST_PROOF = Duration.ofMinutes(1);
  private static final Duration LONGEST_PROOF_AFTER_ONE = Duration.ofMinutes(10);

  /** How many of the last gaps decide on the proof, as few loops are regular. */
  private static final int GAPS = 5;

  static Optional<FailureSeries> of(SwarmView view, Service service, SlotHistory slot) {
    Task current = slot.current().task();
    Predicate<Task> counts = task -> hasFailed(service, task) && task.spec().equals(current.spec());
    TreeSet<Instant> times = times(view, slot, counts);
    if (times.isEmpty()) {
      return Optional.empty();
    }
    List<Duration> runs = new ArrayList<>();
    Instant later = times.last();
    for (Instant earlier : times.headSet(later, false).descendingSet()) {
      Duration run = Duration.between(earlier, later).minus(delay(current));
      if (run.compareTo(LONGEST_GAP) > 0) {
        break;
      }
      runs.add(run);
      later = earlier;
    }
    SlotHistory.Entry last =
        slot.tasks().reversed().stream()
            .filter(each -> counts.test(each.task()))
            .findFirst()
            .orElse(null);
    Duration proof =
        runs.isEmpty()
            ? afterOne(service, last, times.last())
            : runs.stream().limit(GAPS).max(Duration::compareTo).orElseThrow().multipliedBy(2);
    Task oldest = slot.tasks().getFirst().task();
    ServiceSpec previous = service.previousSpec();
    boolean isCut =
        runs.size() + 1 >= RestartHistory.LIMIT
            || (later.equals(times.first())
                && oldest.replaces() != null
                && counts.test(oldest)
                && previous != null
                && Objects.equals(previous.taskTemplate(), service.spec().taskTemplate()));
    return Optional.of(
        new FailureSeries(
            runs.size() + 1,
            !isCut,
            times.last(),
            Collections.max(List.of(proof, SHORTEST_PROOF)),
            last));
  }

  /** Whether the task ended by itself although it should not have. */
  static boolean hasFailed(Service service, Task task) {
    return task.hasRunOut()
        && !TaskStatus.EVICTED.equals(task.status().message())
        && (task.state() == TaskState.FAILED
            || task.state() == TaskState.REJECTED
            || (task.state() == TaskState.COMPLETE && !service.spec().runsToCompletion()));
  }

  private static TreeSet<Instant> times(SwarmView view, SlotHistory slot, Predicate<Task> counts) {
    long revision = slot.current().task().revision();
    TreeSet<Instant> times = new TreeSet<>();
    view.restartsOf(slot.slot())
        .filter(history -> history.revision() == revision)
        .ifPresent(history -> times.addAll(history.restarts()));
    Map<TaskId, Instant> replaced = new HashMap<>();
    for (SlotHistory.Entry each : slot.tasks()) {
      TaskId before = each.task().replaces();
      if (before != null) {
        replaced.put(before, each.task().createdAt());
      }
    }
    for (SlotHistory.Entry each : slot.tasks()) {
      Instant restart = replaced.get(each.id());
      Instant ended = each.task().endedAt();
      if (!counts.test(each.task())) {
        if (restart != null) {
          times.remove(restart);
        }
      } else if (restart != null) {
        times.add(restart);
      } else if (ended != null && each.id().equals(slot.current().id())) {
        times.add(ended);
      }
    }
    return times;
  }

  /** A task that failed early may be the first of a loop, so the next has to outlive it. */
  private static Duration afterOne(Service service, SlotHistory.@Nullable Entry last, Instant end) {
    Instant begun =
        last == null
            ? service.createdAt()
            : Objects.requireNonNullElse(last.task().runningAt(), last.task().createdAt());
    Instant unchangedSince = last == null ? service.updatedAt() : begun;
    return Duration.between(unchangedSince, end).compareTo(LONGEST_PROOF_AFTER_ONE) > 0
        ? Duration.ZERO
        : Collections.min(
            List.of(
                Duration.between(begun, end).multipliedBy(3).dividedBy(2),
                LONGEST_PROOF_AFTER_ONE));
  }

  static Duration delay(Task task) {
    RestartPolicy policy = task.spec().restartPolicy();
    Long delay = policy == null ? null : policy.delay();
    return delay == null ? Duration.ZERO : Duration.ofNanos(delay);
  }

  /** Whether this task of the slot, or one before it, has run long enough since. */
  boolean isOver(Task current, Deadlines time) {
    Instant since = current.runningAt();
    return current.createdAt().isAfter(latest.plus(delay(current)).plus(proof))
        || (since != null && !current.state().isTerminal() && time.hasPassed(since.plus(proof)));
  }
}
