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
 * Whole weeks, of which the last may not be over, and the first may be known only in part.
 *
 * @param start a Monday, 00:00 UTC, or the horizon of the history
 * @param end the first moment that does not count any more
 */
public record Period(Instant start, Instant end) {
  private static final Duration WEEK = Duration.ofDays(7);

  /** How far the clocks of managers may be apart. */
  private static final Duration APART = Duration.ofMinutes(1);

  /**
   * Returns the weeks from one moment to another.
   *
   * @param now the end of a week that is not over
   */
  public static Period of(Instant since, Instant until, Instant now) {
    Instant end = monday(until).plus(WEEK);
    return new Period(monday(since), end.isAfter(now) ? now : end);
  }

  /** Returns the part whose events are kept; it is empty if the horizon is after its end. */
  public Period after(Horizon horizon) {
    Instant kept = horizon.time().isAfter(end) ? end : horizon.time();
    return kept.isAfter(start) ? new Period(kept, end) : this;
  }

  /** Returns the start of the week of this time. */
  static Instant monday(Instant time) {
    return LocalDate.ofInstant(time, ZoneOffset.UTC)
        .with(TemporalAdjusters.previousOrSame(DayOfWeek.MONDAY))
        .atStartOfDay(ZoneOffset.UTC)
        .toInstant();
  }

  /**
   * Reads the events of this period, and returns how well services ran. The longer the period, the
   * longer this takes.
   *
   * @param service the name or id of the only service to look at; empty for all
   * @param visible a service exists for the client only while its spec passes this
   */
  public List<ServiceWeek> read(
      EventHistory history,
      LiveView view,
      Optional<String> service,
      Predicate<ServiceSpec> visible) {
    long last = view.current().index();
    long first =
        Math.max(view.current().horizon().index(), lastUntil(history, last, start.minus(APART)));
    SwarmView before = history.before(view, first + 1);
    ServiceStatistics statistics =
        new ServiceStatistics(before, this, unknown(history), service, visible);
    history.forEach(
        first, lastUntil(history, last, end.plus(APART)), statistics::concerns, statistics::next);
    return statistics.end();
  }

  /** Returns the times from the last event of a backup to its restore, which no event covers. */
  private static List<Period> unknown(EventHistory history) {
    return Restores.in(history)
        .flatMap(
            restore ->
                history.get(restore.index() - 1).map(last -> between(last, restore)).stream())
        .toList();
  }

  private static Period between(LoggedEvent first, LoggedEvent last) {
    return new Period(first.recorded().meta().time(), last.recorded().meta().time());
  }

  private static long lastUntil(EventHistory history, long last, Instant time) {
    return EventTimes.lastUntil(after -> history.after(after, 1), last, time);
  }
}
