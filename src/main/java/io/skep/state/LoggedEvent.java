package io.skep.state;

import io.skep.entity.retention.DerivedState;
import io.skep.model.EntityKind;
import io.skep.model.EventPlace;
import io.skep.model.Recorded;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An event with its position in the log.
 *
 * @param index counts all events of the swarm, from 1; Docker's {@code Version.Index}
 * @param persistenceId the entity as {@code kind|id}
 * @param derived on the event at the {@link Horizon}: the parts of the view after this event that
 *     cannot be recomputed from the remaining events; otherwise null
 * @param archived on the placeholder for the archived events: reads the state after them; otherwise
 *     null
 */
public record LoggedEvent(
    long index,
    String persistenceId,
    Recorded<?> recorded,
    @Nullable DerivedState derived,
    EventPlace place,
    @Nullable Supplier<ArchivedState> archived) {
  /** Creates an ordinary event. */
  public LoggedEvent(long index, String persistenceId, Recorded<?> recorded) {
    this(index, persistenceId, recorded, null);
  }

  /** Creates an event that is not archived, and may carry the state at the horizon. */
  public LoggedEvent(
      long index, String persistenceId, Recorded<?> recorded, @Nullable DerivedState derived) {
    this(index, persistenceId, recorded, derived, EventPlace.LIVE, null);
  }

  public LoggedEvent with(Recorded<?> other) {
    return new LoggedEvent(index, persistenceId, other, derived, place, archived);
  }

  /** Whether this event is the placeholder for all archived events, so any object may change. */
  public boolean isJump() {
    return archived != null;
  }

  /** Returns the state after the archived events, for their placeholder. May read from disk. */
  public Optional<ArchivedState> archivedState() {
    return Optional.ofNullable(archived).map(Supplier::get);
  }

  public EntityKind kind() {
    return EntityKind.of(persistenceId);
  }

  /** Returns the ID of the entity, without its kind. */
  public String id() {
    return persistenceId.substring(persistenceId.indexOf('|') + 1);
  }
}
