package io.skep.state;

import io.skep.entity.retention.HistoryArchived;
import io.skep.entity.retention.HistoryEvent;
import io.skep.entity.retention.HistoryRemoved;
import io.skep.entity.retention.StateRecorded;
import java.time.Instant;

/**
 * From which event on the history is complete.
 *
 * @param index earlier states of the swarm cannot be restored any more; 0 if all can
 * @param time when that event was written
 * @param events how many events have lost their content
 * @param isAhead whether the view with this record lacks objects, as it was computed from such
 *     events, and is from before the horizon
 * @param archived the last event that is in the archive; 0 if none is
 */
public record Horizon(long index, Instant time, long events, boolean isAhead, long archived) {
  /** The whole history is there. */
  public static final Horizon NONE = new Horizon(0, Instant.EPOCH, 0, false, 0);

  Horizon ahead(boolean next) {
    return next == isAhead ? this : new Horizon(index, time, events, next, archived);
  }

  /** Returns the horizon after an event of the retention. */
  Horizon after(HistoryEvent event) {
    return switch (event) {
      case HistoryRemoved it -> new Horizon(it.index(), it.time(), it.events(), false, archived);
      case HistoryArchived it when it.index() < index ->
          new Horizon(index, time, events, isAhead, Math.max(archived, it.index()));
      case HistoryArchived it -> new Horizon(it.index(), it.time(), events, isAhead, it.index());
      case StateRecorded _ -> this;
    };
  }

  /** Whether it is where the archive ends, and not where content was removed. */
  public boolean isOfArchive() {
    return archived > 0 && archived == index;
  }
}
