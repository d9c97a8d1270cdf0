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
 * @param derived for the event at the horizon of the history: the parts of the view right after it
 *     that do not follow from the events that are left; otherwise null
 * @param archived for the event that stands in for the archived ones: reads the state after them;
 *     otherwise null
 */
public record LoggedEvent(
    long index,
    String persistenceId,
    Recorded<?> recorded,
    @Nullable DerivedState derived,
    EventPlace place,
    @Nullable Supplier<ArchivedState> archived) {
  /** An event that the view follows from. */
  public LoggedEvent(long index, String persistenceId, Recorded<?> recorded) {
    this(index, persistenceId, recorded, null);
  }

  /** An event that may be the one at the horizon of removed content. */
  public LoggedEvent(
      long index, String persistenceId, Recorded<?> recorded, @Nullable DerivedState derived) {
    this(index, persistenceId, recorded, derived, EventPlace.LIVE, null);
  }

  /** Returns the same event with other content. */
  public LoggedEvent with(Recorded<?> other) {
    return new LoggedEvent(index, persistenceId, other, derived, place, archived);
  }

  /** Whether it stands in for the archived events, so that any object may have changed. */
  public boolean isJump() {
    return archived != null;
  }

  /** Returns the state after a {@linkplain #isJump jump}; may read from disk. */
  public Optional<ArchivedState> archivedState() {
    return Optional.ofNullable(archived).map(Supplier::get);
  }

  /** Returns the kind of entity. */
  public EntityKind kind() {
    return EntityKind.of(persistenceId);
  }

  /** Returns the id of the entity. */
  public String id() {
    return persistenceId.substring(persistenceId.indexOf('|') + 1);
  }
}
