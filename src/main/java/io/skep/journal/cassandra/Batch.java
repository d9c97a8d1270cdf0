package io.skep.journal.cassandra;

import java.util.ArrayList;
import java.util.List;

/**
 * Writes that are committed together. The steps of a commit can be repeated: the indexes are
 * assigned once, so a repeated step writes the same rows again.
 */
final class Batch {
  private final List<Append> appends;
  private final List<LogRow> rows = new ArrayList<>();

  Batch(List<Append> appends, long term, long firstIndex) {
    this.appends = List.copyOf(appends);
    long index = firstIndex;
    for (var append : appends) {
      int remainingInAppend = append.events().size();
      for (var event : append.events()) {
        rows.add(row(append, event, --remainingInAppend, term, index++));
      }
    }
  }

  private static LogRow row(
      Append append, Append.Event event, int remainingInAppend, long term, long index) {
    return new LogRow(
        index,
        term,
        remainingInAppend,
        event.writtenAt(),
        append.persistenceId(),
        event.sequenceNr(),
        append.writer(),
        event.adapterManifest(),
        event.payload());
  }

  List<LogRow> rows() {
    return rows;
  }

  void complete() {
    appends.forEach(append -> append.done().complete(null));
  }

  void fail(Throwable cause) {
    appends.forEach(append -> append.done().completeExceptionally(cause));
  }
}
