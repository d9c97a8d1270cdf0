package io.skep.audit.stats;

import io.skep.audit.history.EventHistory;
import io.skep.audit.history.EventTimes;
import io.skep.audit.history.Restores;
import io.skep.model.spec.ServiceSpec;
import io.skep.state.Horizon;
import io.skep.state.LiveView;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.temporal.TemporalAdjusters;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The time range of service statistics: whole weeks, of which the last may still be running and the
 * first may be cut short by history retention.
 *
 * @param start a Monday, 00:00 UTC, or the time from which the history is complete
 * @param end exclusive
 */
public record Period(Instant start, Instant end) {
  private static final Duration WEEK = Duration.ofDays(7);
  private static final Duration MAX_CLOCK_SKEW = Duration.ofMinutes(1);

  /** Returns the weeks that cover {@code since} to {@code until}, cut off at {@code now}. */
  public static Period of(Instant since, Instant until, Instant now) {
    Instant end = startOfWeek(until).plus(WEEK);
    return new Period(startOfWeek(since), end.isAfter(now) ? now : end);
  }

  /** Returns the part after the horizon, since which no event was removed; may be empty. */
  public Period completePart(Horizon horizon) {
    Instant completeFrom = horizon.time().isAfter(end) ? end : horizon.time();
    return completeFrom.isAfter(start) ? new Period(completeFrom, end) : this;
  }

  static Instant startOfWeek(Instant time) {
    return LocalDate.ofInstant(time, ZoneOffset.UTC)
        .with(TemporalAdjusters.previousOrSame(DayOfWeek.MONDAY))
        .atStartOfDay(ZoneOffset.UTC)
        .toInstant();
  }

  /**
   * Reads this period's events, which can be slow, and returns statistics by service and week.
   *
   * @param service the name or ID of the only service to include; empty for all
   * @param visible a service counts only while its spec passes this test of the client's access
   */
  public List<ServiceWeek> read(
      EventHistory history,
      LiveView view,
      Optional<String> service,
      Predicate<ServiceSpec> visible) {
    long last = view.current().index(); // the index of the newest event
    long first =
        Math.max(
            view.current().horizon().index(),
            lastIndexAt(history, last, start.minus(MAX_CLOCK_SKEW)));
    SwarmView before = history.viewBefore(view, first + 1);
    ServiceStatistics statistics =
        new ServiceStatistics(before, this, restoreGaps(history), service, visible);
    history.forEach(
        first,
        lastIndexAt(history, last, end.plus(MAX_CLOCK_SKEW)),
        statistics::isRelevant,
        statistics::apply);
    return statistics.finish();
  }

  /** Returns the gaps from the last event of a backup to its restore, which no event covers. */
  private static List<Period> restoreGaps(EventHistory history) {
    return Restores.firstEvents(history)
        .flatMap(
            restore ->
                history.get(restore.index() - 1).map(last -> between(last, restore)).stream())
        .toList();
  }

  private static Period between(LoggedEvent first, LoggedEvent last) {
    return new Period(first.recorded().meta().time(), last.recorded().meta().time());
  }

  private static long lastIndexAt(EventHistory history, long last, Instant time) {
    return EventTimes.lastIndexAt(after -> history.eventsAfter(after, 1), last, time);
  }
}
