package io.skep.audit.history;

import io.skep.state.LoggedEvent;
import java.time.Instant;
import java.util.List;
import java.util.function.LongFunction;

/** Maps a time to a log index by binary search. */
public final class EventTimes {
  private EventTimes() {}

  /**
   * Returns the index of the last event at or before a time; 0 if all are later. If a clock was set
   * back around that time, the result is one of the events near it.
   *
   * @param history returns one or more events after an index; none at the end of the log
   */
  public static long lastIndexAt(
      LongFunction<List<LoggedEvent>> history, long lastIndex, Instant time) {
    long low = 0;
    long high = lastIndex + 1;
    while (high - low > 1) {
      long middle = low + (high - low) / 2;
      List<LoggedEvent> next = history.apply(middle - 1);
      if (next.isEmpty() || next.getFirst().recorded().meta().time().isAfter(time)) {
        high = middle;
      } else {
        low = Math.min(next.getFirst().index(), high - 1);
      }
    }
    return low;
  }
}
