package io.skep.entity.retention;

import java.time.Instant;

/**
 * Retention erases the content of the events of all objects that no longer existed at a log index.
 * This event is stored first, so that the next leader can finish the work after a crash.
 *
 * @param index that index; the history is complete and the swarm's state exact from there on
 * @param time when the event at that index was written
 * @param from only objects removed after this index are affected; earlier ones were handled before
 * @param events how many events have been erased in total, including earlier runs
 * @param derived the parts of the state at that index that the remaining events do not yield
 */
public record HistoryRemoved(long index, Instant time, long from, long events, DerivedState derived)
    implements HistoryEvent {
  /** The id of the only entity with these events. */
  public static final String ID = "swarm";
}
