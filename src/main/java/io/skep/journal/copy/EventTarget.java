package io.skep.journal.copy;

import io.skep.journal.LogStart;
import java.io.IOException;
import java.util.List;

/**
 * The new journal (event store) when a swarm's events are copied between the built-in journal and
 * Cassandra. No swarm can start from it before {@link #complete} is called. Not thread-safe.
 */
public interface EventTarget extends AutoCloseable {

  /** The index of the last event written by an earlier, interrupted copy; 0 for none. */
  long lastCopiedIndex();

  /**
   * Declares that the events up to {@code start} were archived, so that some of them will be
   * missing. Throws {@link CopyFailedException} if this journal needs all events.
   */
  default void startAt(LogStart start) {
    if (start.index() > 0) {
      throw new CopyFailedException(
          "events 1 to "
              + start.index()
              + " are in an archive (expected: a swarm that has all its events, as only the built-in journal can do without them)");
    }
  }

  /** Appends the next events, in order. */
  void add(List<CopiedEvent> events);

  /** Returns a source that reads back the events added so far. */
  EventSource asSource();

  /** Makes the journal usable. Call this after all events have been added. */
  void complete() throws IOException;

  @Override
  void close();
}
