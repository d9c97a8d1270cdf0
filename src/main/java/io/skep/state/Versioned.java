package io.skep.state;

import java.time.Instant;

/**
 * An object of the swarm, with the log indexes of the events that changed it.
 *
 * @param createdIndex the event that created it
 * @param index the last event that changed it; Docker's {@code Version.Index}
 * @param desiredIndex the last event that changed its desired state: a spec, an assignment, or a
 *     task's desired state
 * @param createdShift by how many milliseconds {@link ClockShift} has moved the object's timestamps
 *     since its creation, to follow jumps of the wall clock
 * @param updatedShift the same, since the object last changed
 */
public record Versioned<T>(
    T value,
    long createdIndex,
    long index,
    long desiredIndex,
    long createdShift,
    long updatedShift) {
  public Versioned(T value, long createdIndex, long index, long desiredIndex) {
    this(value, createdIndex, index, desiredIndex, 0, 0);
  }

  static <T> Versioned<T> created(T value, long index) {
    return new Versioned<>(value, index, index, index);
  }

  Versioned<T> with(T next, long eventIndex, boolean changesDesired) {
    return new Versioned<>(
        next,
        createdIndex,
        eventIndex,
        changesDesired ? eventIndex : desiredIndex,
        createdShift,
        0);
  }

  Versioned<T> withClockShift(T shiftedValue, long millis) {
    return new Versioned<>(
        shiftedValue,
        createdIndex,
        index,
        desiredIndex,
        createdShift + millis,
        updatedShift + millis);
  }

  /** Converts the value's shifted creation time back to what the wall clock showed then. */
  public Instant wallClockCreatedAt(Instant createdAt) {
    return createdAt.minusMillis(createdShift);
  }

  /** Converts the value's shifted update time back to what the wall clock showed then. */
  public Instant wallClockUpdatedAt(Instant updatedAt) {
    return updatedAt.minusMillis(updatedShift);
  }
}
