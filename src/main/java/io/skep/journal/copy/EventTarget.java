package io.skep.journal.copy;

import io.skep.journal.LogStart;
import java.io.IOException;
import java.util.List;

/**
 * A new journal that gets the events of another one. No swarm can start with it until it is
 * complete. Not thread-safe.
 */
public interface EventTarget extends AutoCloseable {

  /** The index of the last event that an interrupted copy has left; 0 for none. */
  long begun();

  /**
   * Announces that the events will have gaps up to a start.
   *
   * @throws CopyFailedException if this journal needs all events
   */
  default void startAt(LogStart start) {
    if (start.index() > 0) {
      throw new CopyFailedException(
          "events 1 to "
              + start.index()
              + " are in an archive (expected: a swarm that has all its events, as only the built-in journal can do without them)");
    }
  }

  /** Adds the next events, in order. */
  void add(List<CopiedEvent> events);

  /** Reads what was added so far. */
  EventSource written();

  /** Makes the journal usable, once all events are in it. */
  void complete() throws IOException;

  @Override
  void close();
}
