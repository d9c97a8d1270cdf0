package io.skep.journal.copy;

import io.skep.journal.LogStart;
import java.util.List;

/** A journal from which all events are read, in order. Not thread-safe. */
public interface EventSource extends AutoCloseable {

  /** The index of the last event, 0 if there is none. */
  long last();

  /** Up to where the events have moved to an archive. */
  default LogStart start() {
    return LogStart.NONE;
  }

  /**
   * Some of the events after an index, in order; empty after the last one. There are no gaps after
   * the {@link #start}.
   */
  List<CopiedEvent> after(long index);

  @Override
  void close();
}
