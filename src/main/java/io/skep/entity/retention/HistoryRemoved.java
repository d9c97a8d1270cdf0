package io.skep.entity.retention;

import java.time.Instant;

/**
 * The history before a horizon is incomplete from now on: the events of all objects that no longer
 * existed then lose their content. This is recorded before it happens, and finished by the next
 * leader if the process ends meanwhile.
 *
 * @param index the horizon: the swarm's state is exact from this event on
 * @param time when this event was written
 * @param from the content of objects that were removed after this event is removed; for earlier
 *     ones, it was before
 * @param events how many events have lost their content, together with those of earlier horizons
 * @param derived the parts of the state at the horizon that no longer follow from the events left
 */
public record HistoryRemoved(long index, Instant time, long from, long events, DerivedState derived)
    implements HistoryEvent {
  /** The id of the only entity with these events. */
  public static final String ID = "swarm";
}
