package io.skep.audit.eventtree;

import io.skep.audit.proof.CompactRange;
import io.skep.audit.proof.Hash;
import io.skep.audit.proof.TilePath;
import io.skep.journal.EventLog;

/** Computes the root of a log without the files of an {@link EventTree}. */
public final class LogRoot {
  private LogRoot() {}

  /**
   * Computes the root over all events that a log has now, without storing anything. Two logs have
   * the same root if and only if they have the same events, also if their journals differ.
   */
  public static Hash of(EventLog log) {
    CompactRange tree = CompactRange.empty();
    for (long last = log.lastIndex(); tree.size() < last; ) {
      int count = (int) Math.min(TilePath.FULL_WIDTH, last - tree.size());
      new LogPages(log).read(tree.size() + 1, count, event -> tree.append(event.leafHash()));
    }
    return tree.root();
  }
}
