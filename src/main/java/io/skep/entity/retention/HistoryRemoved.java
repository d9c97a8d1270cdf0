package io.skep.entity.retention;

import java.time.Instant;

/**
 * The history before a log index, the horizon, becomes incomplete: the events of all objects that
 * no longer existed at that index are emptied. This event is stored first, so that the next leader
 * can finish the work after a crash.
 *
 * @param index the horizon; the swarm's state is exact from this event on
 * @param time when the event at the horizon was written
 * @param from only objects removed after this index are affected; earlier ones were handled before
 * @param events how many events have been emptied in total, including earlier runs
 * @param derived the parts of the state at the horizon that the remaining events do not yield
 */
public record HistoryRemoved(long index, Instant time, long from, long events, DerivedState derived)
    implements HistoryEvent {
  /** The id of the only entity with these events. */
  public static final String ID = "swarm";
}
