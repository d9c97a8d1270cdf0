package io.skep.whatif;

import io.skep.model.limit.Limit;
import io.skep.model.limit.Limits;
import io.skep.whatif.Report.Moved;
import io.skep.whatif.Report.Shortage;
import io.skep.whatif.Report.Waiting;
import java.util.List;
import java.util.Set;

/**
 * Answers what would have been different with another fleet or other specs. It replays the recorded
 * time twice, without and with the changes, and compares the two, so that only the changes show.
 * Without changes it compares a replay with the record.
 */
public final class WhatIf {

  /** The most differences of each kind in a report. */
  private static final int MOST_ROWS = 1_000;

  private WhatIf() {}

  /** Is told how far the work is. */
  public interface Progress {
    /**
     * Called often. May throw an exception to end the work.
     *
     * @param percent of the work that is done
     */
    void reached(int percent);
  }

  /**
   * Answers a question. This takes a while.
   *
   * @throws TooManyEventsException if there are more than {@link Limit#WHAT_IF_EVENTS}, or twice as
   *     many in a replay
   */
  public static Report answer(
      RecordedTime time, Changes changes, Limits limits, Progress progress) {
    int parts = changes.isEmpty() ? 2 : 3;
    Names names = new Names();
    Pace reading = new Pace(progress, 0, parts, time, limits, 1);
    Recording recording = Recording.of(time, names, reading);
    Course record = recording.course();
    Course same =
        Replay.run(
            time,
            recording.outside(),
            Set.of(),
            recording.lives(),
            names,
            new Pace(progress, 1, parts, time, limits, 2));
    Report.Fidelity fidelity = new Comparison(record, same, names).fidelity();
    if (changes.isEmpty()) {
      return report(time, reading.events(), fidelity, new Comparison(record, same, names));
    }
    Course other =
        Replay.run(
            time,
            changes.applied(time.view(), time.start(), recording.outside()),
            changes.specs().keySet(),
            recording.lives(),
            names,
            new Pace(progress, 2, parts, time, limits, 2));
    return report(time, reading.events(), fidelity, new Comparison(same, other, names));
  }

  private static Report report(
      RecordedTime time, long events, Report.Fidelity fidelity, Comparison comparison) {
    List<Moved> moved = comparison.moved();
    List<Waiting> waits = comparison.waits();
    List<Shortage> shortages = comparison.shortages();
    return new Report(
        time.start(),
        time.end(),
        events,
        fidelity,
        comparison.was(),
        comparison.would(),
        first(moved),
        first(waits),
        first(shortages),
        comparison.loads(),
        omitted(moved) + omitted(waits) + omitted(shortages));
  }

  private static <T> List<T> first(List<T> rows) {
    return rows.subList(0, Math.min(rows.size(), MOST_ROWS));
  }

  private static long omitted(List<?> rows) {
    return Math.max(0, rows.size() - MOST_ROWS);
  }
}
