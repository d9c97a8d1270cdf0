package io.skep.state;

import io.skep.entity.retention.HistoryArchived;
import io.skep.entity.retention.HistoryEvent;
import io.skep.entity.retention.HistoryRemoved;
import io.skep.entity.retention.StateRecorded;
import java.time.Instant;

/**
 * The point in the event log from which the history is complete. History retention has archived
 * earlier events, or removed their content.
 *
 * @param index the event before which the swarm's state can no longer be restored; 0 if none
 * @param time when that event was written
 * @param events how many events have lost their content
 * @param isAhead whether the replayed state that holds this record has not reached the horizon yet,
 *     so that it was computed from incomplete events and may lack objects
 * @param archived the index of the last archived event; 0 if there is none
 */
public record Horizon(long index, Instant time, long events, boolean isAhead, long archived) {
  /** The history is complete from the first event. */
  public static final Horizon NONE = new Horizon(0, Instant.EPOCH, 0, false, 0);

  Horizon withAhead(boolean ahead) {
    return ahead == isAhead ? this : new Horizon(index, time, events, ahead, archived);
  }

  /** Returns the horizon after an event of history retention. */
  Horizon after(HistoryEvent event) {
    return switch (event) {
      case HistoryRemoved it -> new Horizon(it.index(), it.time(), it.events(), false, archived);
      case HistoryArchived it when it.index() < index ->
          new Horizon(index, time, events, isAhead, Math.max(archived, it.index()));
      case HistoryArchived it -> new Horizon(it.index(), it.time(), events, isAhead, it.index());
      case StateRecorded _ -> this;
    };
  }

  /** Whether the horizon is the end of the archive, rather than of the removed content. */
  public boolean isOfArchive() {
    return archived > 0 && archived == index;
  }
}
