package io.skep.audit.stats;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The weekly statistics of all services in a period. Weeks start on Monday, in UTC. */
final class Weeks {
  private static final long WEEK = Duration.ofDays(7).toMillis();

  private final long start;
  private final long end;
  private final List<Period> unknown;
  private final Map<String, Map<Long, WeekTally>> tallies = new TreeMap<>();

  /** Creates empty sums. Time outside the period or inside one of the gaps is ignored. */
  Weeks(Period period, List<Period> unknown) {
    this.unknown = unknown;
    this.start = period.start().toEpochMilli();
    this.end = period.end().toEpochMilli();
  }

  long start() {
    return start;
  }

  long end() {
    return end;
  }

  /** Returns the sums for the week of this time; a throwaway tally outside the period. */
  WeekTally at(String service, long time) {
    return time < start || time >= end
        ? new WeekTally()
        : tallies
            .computeIfAbsent(service, none -> new TreeMap<>())
            .computeIfAbsent(mondayOf(time), none -> new WeekTally());
  }

  private static long mondayOf(long time) {
    return Period.monday(Instant.ofEpochMilli(time)).toEpochMilli();
  }

  /**
   * Adds the time between two changes of a service's task counts. The time is negative if the
   * second change was written by a manager whose clock is behind, so that the total is still right.
   */
  void spend(String service, Level level, long from, long to) {
    long first = Math.clamp(Math.min(from, to), start, end);
    long last = Math.clamp(Math.max(from, to), start, end);
    while (level.isWanted() && first < last) {
      long next = Math.min(last, mondayOf(first) + WEEK);
      long time = from < to ? known(first, next) : -known(first, next);
      WeekTally tally = at(service, first);
      tally.wanted += time;
      tally.available += level.isAvailable() ? time : 0;
      tally.complete += level.isComplete() ? time : 0;
      first = next;
    }
  }

  private long known(long from, long to) {
    long known = to - from;
    for (Period gap : unknown) {
      long first = Math.max(from, gap.start().toEpochMilli());
      known -= Math.max(0, Math.min(to, gap.end().toEpochMilli()) - first);
    }
    return known;
  }

  List<ServiceWeek> done() {
    List<ServiceWeek> done = new ArrayList<>();
    tallies.forEach(
        (service, weeks) ->
            weeks.forEach(
                (monday, tally) -> {
                  if (!tally.isEmpty()) {
                    done.add(
                        tally.of(
                            service,
                            LocalDate.ofInstant(Instant.ofEpochMilli(monday), ZoneOffset.UTC)));
                  }
                }));
    return done;
  }
}
