package io.skep.journal.copy;

import io.skep.journal.LogStart;
import java.util.List;

/** The journal that a copy reads its events from, in order. Not thread-safe. */
public interface EventSource extends AutoCloseable {

  /** The index of the last event, 0 if there is none. */
  long lastIndex();

  /** Identifies the last archived event; the log has every event after that one. */
  default LogStart start() {
    return LogStart.NONE;
  }

  /** The next page of events after an index, in order; empty after the last event. */
  List<CopiedEvent> readAfter(long index);

  @Override
  void close();
}
