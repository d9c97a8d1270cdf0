package io.skep.journal.copy;

import io.skep.journal.LogStart;
import java.util.List;

/** The journal that a copy reads its events from, in order. Not thread-safe. */
public interface EventSource extends AutoCloseable {

  /** The index of the last event, 0 if there is none. */
  long lastIndex();

  /** The last event that has moved to an archive; the log has no gaps after that event. */
  default LogStart start() {
    return LogStart.NONE;
  }

  /** The next page of events after an index, in order; empty after the last event. */
  List<CopiedEvent> readAfter(long index);

  @Override
  void close();
}
