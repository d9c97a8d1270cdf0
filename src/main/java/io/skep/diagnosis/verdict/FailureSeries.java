package io.skep.diagnosis.verdict;

import io.skep.entity.service.Service;
import io.skep.entity.task.Task;
import io.skep.model.spec.RestartPolicy;
import io.skep.model.spec.ServiceSpec;
import io.skep.state.RestartHistory;
import io.skep.state.SlotHistory;
import io.skep.state.SwarmView;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The latest run of closely spaced failures of a slot's current spec, as in a crash loop.
 *
 * <p>Uses both the slot's restart history and its ended tasks, because the history is reset by each
 * revision, even a scaling, and the swarm may retain no ended tasks.
 *
 * @param count the number of failures; at least one
 * @param isWhole false if there may have been earlier ones that the view no longer has
 * @param proof how long a task must run to end the series
 * @param last the last task that failed; null if the view no longer has it
 */
record FailureSeries(
    int count, boolean isWhole, Instant latest, Duration proof, SlotHistory.@Nullable Entry last) {
  /** Failures further apart than this, not counting the restart delay, start a new series. */
  private static final Duration LONGEST_GAP = Duration.ofMinutes(30);

  private static final Duration SHORTEST_PROOF = Duration.ofMinutes(1);
  private static final Duration LONGEST_PROOF_AFTER_ONE = Duration.ofMinutes(10);

  /** How many recent gaps determine {@link #proof}, because few crash loops are regular. */
  private static final int GAPS = 5;

  static Optional<FailureSeries> of(SwarmView view, Service service, SlotHistory slot) {
    Task current = slot.current().task();
    Predicate<Task> counts =
        task -> task.hasFailed(service.spec()) && task.spec().equals(current.spec());
    NavigableSet<Instant> times =
        slot.restarts(view, revision -> revision == current.revision(), counts);
    if (current.endedAt() != null && counts.test(current)) {
      times.add(current.endedAt());
    }
    if (times.isEmpty()) {
      return Optional.empty();
    }
    Duration delay = RestartPolicy.of(current.spec()).delayOrDefault();
    List<Duration> runs = new ArrayList<>();
    Instant later = times.last();
    for (Instant earlier : times.headSet(later, false).descendingSet()) {
      Duration run = Duration.between(earlier, later).minus(delay);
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

  /**
   * Returns how long the next task must run after a single failure. An early failure may start a
   * crash loop, so the next task has to outlive the failed one.
   */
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

  /** Whether the current task, or one before it, ran long enough after the last failure. */
  boolean isOver(Task current, Deadlines time) {
    Instant since = current.runningAt();
    Duration delay = RestartPolicy.of(current.spec()).delayOrDefault();
    return current.createdAt().isAfter(latest.plus(delay).plus(proof))
        || (since != null && !current.state().isTerminal() && time.hasPassed(since.plus(proof)));
  }
}
