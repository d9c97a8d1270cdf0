package io.skep.audit.history;

import io.skep.journal.StoredEvent;
import io.skep.state.LoggedEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The events of one entity by their sequence numbers, so that a reader can begin anywhere. Those
 * that the retention has removed are emptied or missing. May read from disk.
 */
public interface EntityEvents {
  /** Returns the highest sequence number; 0 if there was no event. */
  long last();

  /** Returns the events within two inclusive bounds, in order and read lazily. */
  Stream<StoredEvent> between(long from, long to);

  /** Returns the events from a number on, for a reader that mostly stops after a few. */
  default Stream<StoredEvent> from(long number) {
    return NumberRanges.upwards(number, last()).flatMap(range -> between(range.from(), range.to()));
  }

  /**
   * Goes from a number back to a lower one, for a reader that mostly stops soon.
   *
   * @param taken returns what is needed of an event; the events themselves may be too large to keep
   */
  default <T> Stream<T> backFrom(
      long number, long lowest, Function<StoredEvent, Optional<T>> taken) {
    return NumberRanges.downwards(number, lowest)
        .flatMap(
            range ->
                between(range.from(), range.to())
                    .flatMap(event -> taken.apply(event).stream())
                    .toList()
                    .reversed()
                    .stream());
  }

  /** Numbers all events of an entity that are in memory. */
  static EntityEvents of(List<LoggedEvent> all) {
    List<StoredEvent> events = new ArrayList<>();
    for (LoggedEvent event : all) {
      events.add(
          StoredEvent.of(
              event.index(),
              0,
              event.recorded().meta().time(),
              event.persistenceId(),
              events.size() + 1L,
              event.recorded()));
    }
    return new EntityEvents() {
      @Override
      public long last() {
        return events.size();
      }

      @Override
      public Stream<StoredEvent> between(long from, long to) {
        return events.stream()
            .filter(event -> event.sequenceNr() >= from && event.sequenceNr() <= to);
      }
    };
  }

  /** Returns the same events, but a check runs before each read and ends it by throwing. */
  default EntityEvents checkedBy(Runnable check) {
    EntityEvents all = this;
    return new EntityEvents() {
      @Override
      public long last() {
        return all.last();
      }

      @Override
      public Stream<StoredEvent> between(long from, long to) {
        check.run();
        return all.between(from, to).peek(event -> check.run());
      }
    };
  }
}
