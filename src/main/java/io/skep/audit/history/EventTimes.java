package io.skep.audit.history;

import io.skep.state.LoggedEvent;
import java.time.Instant;
import java.util.List;
import java.util.function.LongFunction;

/** Finds moments in the log without reading all of it. */
public final class EventTimes {
  private EventTimes() {}

  /**
   * Returns the index of the last event up to a time, by bisection, as times grow with the index.
   * Where a clock was set back, this is one of the events around that moment.
   *
   * @param history returns the next event or events after an index; none if there are no more
   * @param last the index of the last event
   * @return 0 if all events are later
   */
  public static long lastUntil(LongFunction<List<LoggedEvent>> history, long last, Instant time) {
    long until = 0;
    long after = last + 1;
    while (after - until > 1) {
      long middle = until + (after - until) / 2;
      List<LoggedEvent> next = history.apply(middle - 1);
      if (next.isEmpty() || next.getFirst().recorded().meta().time().isAfter(time)) {
        after = middle;
      } else {
        until = Math.min(next.getFirst().index(), after - 1);
      }
    }
    return until;
  }
}
