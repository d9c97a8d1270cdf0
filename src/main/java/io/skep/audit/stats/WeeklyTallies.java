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
final class WeeklyTallies {
  private static final long WEEK_MILLIS = Duration.ofDays(7).toMillis();

  private final long start;
  private final long end;
  private final List<Period> gaps;
  private final Map<String, Map<Long, WeekTally>> tallies = new TreeMap<>();

  /** Ignores time outside the period, and in the gaps, which the event log does not cover. */
  WeeklyTallies(Period period, List<Period> gaps) {
    this.gaps = gaps;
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
  WeekTally tallyAt(String service, long time) {
    return time < start || time >= end
        ? new WeekTally()
        : tallies
            .computeIfAbsent(service, none -> new TreeMap<>())
            .computeIfAbsent(mondayOf(time), none -> new WeekTally());
  }

  private static long mondayOf(long time) {
    return Period.startOfWeek(Instant.ofEpochMilli(time)).toEpochMilli();
  }

  /**
   * Adds the time between two changes of a service's task counts, unless it should have no tasks.
   * The time is negative if the second change was written by a manager whose clock is behind, so
   * that the total is still right.
   */
  void addTime(String service, TaskCounts counts, long from, long to) {
    long first = Math.clamp(Math.min(from, to), start, end);
    long last = Math.clamp(Math.max(from, to), start, end);
    while (counts.hasDesiredTasks() && first < last) {
      long next = Math.min(last, mondayOf(first) + WEEK_MILLIS);
      long time = from < to ? millisOutsideGaps(first, next) : -millisOutsideGaps(first, next);
      WeekTally tally = tallyAt(service, first);
      tally.desiredMillis += time;
      tally.availableMillis += counts.hasRunningTask() ? time : 0;
      tally.allTasksMillis += counts.hasAllTasks() ? time : 0;
      first = next;
    }
  }

  private long millisOutsideGaps(long from, long to) {
    long millis = to - from;
    for (Period gap : gaps) {
      long first = Math.max(from, gap.start().toEpochMilli());
      millis -= Math.max(0, Math.min(to, gap.end().toEpochMilli()) - first);
    }
    return millis;
  }

  List<ServiceWeek> results() {
    List<ServiceWeek> results = new ArrayList<>();
    tallies.forEach(
        (service, weeks) ->
            weeks.forEach(
                (monday, tally) -> {
                  if (!tally.isEmpty()) {
                    results.add(
                        tally.toServiceWeek(
                            service,
                            LocalDate.ofInstant(Instant.ofEpochMilli(monday), ZoneOffset.UTC)));
                  }
                }));
    return results;
  }
}
