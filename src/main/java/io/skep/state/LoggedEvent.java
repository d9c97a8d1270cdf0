package io.skep.state;

import io.skep.entity.retention.DerivedState;
import io.skep.model.EntityKind;
import io.skep.model.EventPlace;
import io.skep.model.Recorded;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An event with its position in the log. History retention removes the content of old events or
 * archives them; the horizon is the event from which the history is complete.
 *
 * @param index counts all events of the swarm, from 1; Docker's {@code Version.Index}
 * @param persistenceId the entity as {@code kind|id}
 * @param derived only on the event at the {@link Horizon}: the parts of the swarm's state after it
 *     that cannot be recomputed from the remaining events
 * @param place whether the event is in the archived range of the log ({@code LIVE} if not)
 * @param archived only on the placeholder for the archived events: reads the state after them
 */
public record LoggedEvent(
    long index,
    String persistenceId,
    Recorded<?> recorded,
    @Nullable DerivedState derived,
    EventPlace place,
    @Nullable Supplier<ArchivedState> archived) {
  public LoggedEvent(long index, String persistenceId, Recorded<?> recorded) {
    this(index, persistenceId, recorded, null);
  }

  public LoggedEvent(
      long index, String persistenceId, Recorded<?> recorded, @Nullable DerivedState derived) {
    this(index, persistenceId, recorded, derived, EventPlace.LIVE, null);
  }

  public LoggedEvent with(Recorded<?> other) {
    return new LoggedEvent(index, persistenceId, other, derived, place, archived);
  }

  /** Whether this event is the placeholder for all archived events, so any object may change. */
  public boolean isArchivePlaceholder() {
    return archived != null;
  }

  /** Returns the state after the archived events, for their placeholder. May read from disk. */
  public Optional<ArchivedState> archivedState() {
    return Optional.ofNullable(archived).map(Supplier::get);
  }

  public EntityKind kind() {
    return EntityKind.of(persistenceId);
  }

  public String id() {
    return persistenceId.substring(persistenceId.indexOf('|') + 1);
  }
}
