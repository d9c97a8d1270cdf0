package io.skep.state;

import java.time.Instant;

/**
 * An object of the view with its positions in the log.
 *
 * @param createdIndex the event that created it
 * @param index the last event that changed it; Docker's {@code Version.Index}
 * @param desiredIndex the last event that changed its desired state: a spec, an assignment, or a
 *     task's desired state
 * @param createdShift by how many milliseconds {@link ClockShift} has moved its times since it was
 *     created
 * @param updatedShift the same since it last changed
 */
public record Versioned<T>(
    T value,
    long createdIndex,
    long index,
    long desiredIndex,
    long createdShift,
    long updatedShift) {
  /** An object whose times have not been moved. */
  public Versioned(T value, long createdIndex, long index, long desiredIndex) {
    this(value, createdIndex, index, desiredIndex, 0, 0);
  }

  static <T> Versioned<T> created(T value, long index) {
    return new Versioned<>(value, index, index, index);
  }

  Versioned<T> with(T next, long at, boolean desired) {
    return new Versioned<>(next, createdIndex, at, desired ? at : desiredIndex, createdShift, 0);
  }

  Versioned<T> shifted(T moved, long millis) {
    return new Versioned<>(
        moved, createdIndex, index, desiredIndex, createdShift + millis, updatedShift + millis);
  }

  /** Returns what the clock showed when it was created, given the value's time for that. */
  public Instant shownCreatedAt(Instant createdAt) {
    return createdAt.minusMillis(createdShift);
  }

  /** Returns what the clock showed when it last changed, given the value's time for that. */
  public Instant shownUpdatedAt(Instant updatedAt) {
    return updatedAt.minusMillis(updatedShift);
  }
}
