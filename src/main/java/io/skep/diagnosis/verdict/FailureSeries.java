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
 * The latest series of closely spaced failures of a slot (one replica) with its current spec, as in
 * a crash loop.
 *
 * <p>Uses both the slot's restart history and its ended tasks, because the history is reset by each
 * revision, even a scaling, and the swarm may retain no ended tasks.
 *
 * @param isCountExact false if there may have been earlier failures that the swarm no longer
 *     records
 * @param stableAfter how long a task must run to end the series
 * @param last the last task that failed; null if it has been deleted
 */
record FailureSeries(
    int count,
    boolean isCountExact,
    Instant latestFailure,
    Duration stableAfter,
    SlotHistory.@Nullable Entry last) {
  /** Failures further apart than this, not counting the restart delay, start a new series. */
  private static final Duration MAX_GAP = Duration.ofMinutes(30);

  private static final Duration MIN_STABLE_AFTER = Duration.ofMinutes(1);
  private static final Duration EARLY_FAILURE_WINDOW = Duration.ofMinutes(10);

  /** How many recent run times determine {@link #stableAfter}, as few crash loops are regular. */
  private static final int RECENT_RUNS = 5;

  static Optional<FailureSeries> of(SwarmView view, Service service, SlotHistory slot) {
    Task current = slot.current().task();
    Predicate<Task> isFailure =
        task -> task.hasFailed(service.spec()) && task.spec().equals(current.spec());
    NavigableSet<Instant> failureTimes =
        slot.restartTimes(view, revision -> revision == current.revision(), isFailure);
    if (current.endedAt() != null && isFailure.test(current)) {
      failureTimes.add(current.endedAt());
    }
    if (failureTimes.isEmpty()) {
      return Optional.empty();
    }
    Duration delay = RestartPolicy.of(current.spec()).delayOrDefault();
    // Walks back through the failures; a run is the time between two, less the restart delay.
    List<Duration> runs = new ArrayList<>();
    Instant seriesStart = failureTimes.last();
    for (Instant previousFailure : failureTimes.headSet(seriesStart, false).descendingSet()) {
      Duration run = Duration.between(previousFailure, seriesStart).minus(delay);
      if (run.compareTo(MAX_GAP) > 0) {
        break;
      }
      runs.add(run);
      seriesStart = previousFailure;
    }
    SlotHistory.Entry last =
        slot.tasks().reversed().stream()
            .filter(each -> isFailure.test(each.task()))
            .findFirst()
            .orElse(null);
    Duration stableAfter =
        runs.isEmpty()
            ? stableAfterSingleFailure(service, last, failureTimes.last())
            : runs.stream()
                .limit(RECENT_RUNS)
                .max(Duration::compareTo)
                .orElseThrow()
                .multipliedBy(2);
    Task oldest = slot.tasks().getFirst().task();
    ServiceSpec previousSpec = service.previousSpec();
    // Truncated if the history is full, or the series reaches back to a deleted task.
    boolean isTruncated =
        runs.size() + 1 >= RestartHistory.MAX_RESTARTS
            || (seriesStart.equals(failureTimes.first())
                && oldest.replaces() != null
                && isFailure.test(oldest)
                && previousSpec != null
                && Objects.equals(previousSpec.taskTemplate(), service.spec().taskTemplate()));
    return Optional.of(
        new FailureSeries(
            runs.size() + 1,
            !isTruncated,
            failureTimes.last(),
            Collections.max(List.of(stableAfter, MIN_STABLE_AFTER)),
            last));
  }

  /**
   * Returns how long the next task must run after a single failure. An early failure may start a
   * crash loop, so the next task has to outlive the failed one.
   */
  private static Duration stableAfterSingleFailure(
      Service service, SlotHistory.@Nullable Entry last, Instant failedAt) {
    Instant started =
        last == null
            ? service.createdAt()
            : Objects.requireNonNullElse(last.task().runningAt(), last.task().createdAt());
    Instant unchangedSince = last == null ? service.updatedAt() : started;
    return Duration.between(unchangedSince, failedAt).compareTo(EARLY_FAILURE_WINDOW) > 0
        ? Duration.ZERO
        : Collections.min(
            List.of(
                Duration.between(started, failedAt).multipliedBy(3).dividedBy(2),
                EARLY_FAILURE_WINDOW));
  }

  /** Whether the current task, or one before it, ran long enough after the last failure. */
  boolean isOver(Task current, Deadlines deadlines) {
    Instant runningSince = current.runningAt();
    Duration delay = RestartPolicy.of(current.spec()).delayOrDefault();
    return current.createdAt().isAfter(latestFailure.plus(delay).plus(stableAfter))
        || (runningSince != null
            && !current.state().isTerminal()
            && deadlines.hasPassed(runningSince.plus(stableAfter)));
  }
}
