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
  private static final int MAX_ROWS = 1_000;

  private WhatIf() {}

  public interface Progress {
    /** Called often with the percentage done. May throw to abort the analysis. */
    void onProgress(int percent);
  }

  /**
   * Runs the analysis, which can be slow. Throws {@link TooManyEventsException} if the period has
   * more events than {@link Limit#WHAT_IF_EVENTS}, or a replay twice as many.
   */
  public static Report analyze(
      RecordedPeriod period, WhatIfChanges changes, Limits limits, Progress progress) {
    int passes = changes.isEmpty() ? 2 : 3;
    ReportNames names = new ReportNames();
    // The literals are the pass's number, and the multiple of the event limit that it may use.
    PassProgress readProgress = new PassProgress(progress, 0, passes, period, limits, 1);
    Recording recording = Recording.of(period, names, readProgress); // inputs and task timings
    RunStatistics recorded = recording.statistics();
    RunStatistics baseline =
        Replay.run(
            period,
            recording.inputs(),
            Set.of(),
            recording.lifecycles(),
            names,
            new PassProgress(progress, 1, passes, period, limits, 2));
    // How closely the unchanged replay reproduces the recorded history.
    Report.Fidelity fidelity = new Comparison(recorded, baseline, names).fidelity();
    if (changes.isEmpty()) {
      return report(
          period, readProgress.events(), fidelity, new Comparison(recorded, baseline, names));
    }
    RunStatistics alternative =
        Replay.run(
            period,
            changes.applyTo(period.view(), period.start(), recording.inputs()),
            changes.specs().keySet(),
            recording.lifecycles(),
            names,
            new PassProgress(progress, 2, passes, period, limits, 2));
    return report(
        period, readProgress.events(), fidelity, new Comparison(baseline, alternative, names));
  }

  private static Report report(
      RecordedPeriod period, long events, Report.Fidelity fidelity, Comparison comparison) {
    List<Moved> moved = comparison.moved();
    List<Waiting> taskWaits = comparison.waits();
    List<Shortage> replicaShortages = comparison.shortages();
    return new Report(
        period.start(),
        period.end(),
        events,
        fidelity,
        comparison.baselineTotals(),
        comparison.alternativeTotals(),
        truncate(moved),
        truncate(taskWaits),
        truncate(replicaShortages),
        comparison.loads(),
        omitted(moved) + omitted(taskWaits) + omitted(replicaShortages));
  }

  private static <T> List<T> truncate(List<T> rows) {
    return rows.subList(0, Math.min(rows.size(), MAX_ROWS));
  }

  private static long omitted(List<?> rows) {
    return Math.max(0, rows.size() - MAX_ROWS);
  }
}
