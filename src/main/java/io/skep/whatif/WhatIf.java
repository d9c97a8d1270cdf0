package io.skep.whatif;

import io.skep.model.limit.Limit;
import io.skep.model.limit.Limits;
import io.skep.whatif.Report.Moved;
import io.skep.whatif.Report.Shortage;
import io.skep.whatif.Report.Waiting;
import java.util.List;
import java.util.Set;

/**
 * Computes what would have been different with other nodes or other specs. Replays a recorded
 * period twice, without and with the changes, and compares the two replays, so that only the
 * effects of the changes show. Without changes, it compares one replay with the recorded history.
 */
public final class WhatIf {

  /** The maximum number of differences of each kind in a report. */
  private static final int MOST_ROWS = 1_000;

  private WhatIf() {}

  public interface Progress {
    /** Called often with the percentage done. May throw to abort the analysis. */
    void reached(int percent);
  }

  /**
   * Runs the analysis, which can be slow.
   *
   * @throws TooManyEventsException if the period has more events than {@link Limit#WHAT_IF_EVENTS},
   *     or a replay twice as many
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
