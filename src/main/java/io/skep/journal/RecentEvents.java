package io.skep.journal;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A bounded cache of the latest events, so that each is decoded only once for all subscribers. */
public final class RecentEvents {
  private static final int MAX_EVENTS = 2_048;
  private static final long MAX_BYTES = 16 << 20;

  private final int[] sizes = new int[MAX_EVENTS];
  private long bytes;
  private final @Nullable StoredEvent[] ring = new StoredEvent[MAX_EVENTS];
  private long oldest = 1;
  private long newest;

  public RecentEvents() {}

  /** Adds the next committed event, which has this many bytes in the store. */
  public synchronized void add(StoredEvent event, int size) {
    if (event.index() != newest + 1) {
      evictBefore(newest + 1);
      oldest = event.index();
    }
    evictBefore(event.index() - MAX_EVENTS + 1);
    newest = event.index();
    ring[slot(newest)] = event;
    sizes[slot(newest)] = size;
    bytes += size;
    while (bytes > MAX_BYTES) {
      evictBefore(oldest + 1);
    }
  }

  private void evictBefore(long index) {
    for (long at = oldest; at < index && at <= newest; at++) {
      ring[slot(at)] = null;
      bytes -= sizes[slot(at)];
    }
    oldest = Math.max(oldest, index);
  }

  /**
   * Clears the cache if retention has emptied (removed the payload of) any of these stored events.
   * Otherwise a reader could get the entity's later events from the cache, still with payloads.
   */
  public synchronized void clearIfAnyEmptied(List<StoredEvent> stored) {
    if (stored.stream().anyMatch(StoredEvent::isEmptied)) {
      evictBefore(newest + 1);
    }
  }

  /** The events after an index; empty if the cache does not have all of them. */
  public synchronized List<StoredEvent> eventsAfter(long index, int limit) {
    if (index + 1 < oldest || index >= newest) {
      return List.of();
    }
    var found = new ArrayList<StoredEvent>();
    for (long at = index + 1; at <= newest && found.size() < limit; at++) {
      var event = ring[slot(at)];
      if (event != null) {
        found.add(event);
      }
    }
    return found;
  }

  private static int slot(long index) {
    return (int) (index % MAX_EVENTS);
  }
}
