package io.skep.audit.history;

import io.skep.audit.history.NumberRanges.Range;
import io.skep.journal.StoredEvent;
import io.skep.model.EventPlace;
import io.skep.state.LoggedEvent;
import java.util.ArrayList;
import java.util.Iterator;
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

  /** Whether some of them are in the archive. The first and the latest are then kept. */
  default boolean isShortened() {
    return false;
  }

  /** Returns the lowest number from which none is in the archive. */
  default long unbrokenFrom() {
    if (!isShortened()) {
      return 1;
    }
    long first = 1;
    long before = 0;
    for (Iterator<StoredEvent> all = between(1, last()).iterator(); all.hasNext(); ) {
      StoredEvent event = all.next();
      first = event.sequenceNr() == before + 1 ? first : event.sequenceNr();
      before = event.sequenceNr();
      if (event.place() == EventPlace.LIVE) {
        break;
      }
    }
    return first;
  }

  /** Returns those from a number on. */
  default EntityEvents since(long lowest) {
    EntityEvents all = this;
    return new EntityEvents() {
      @Override
      public long last() {
        return all.last();
      }

      @Override
      public Stream<StoredEvent> between(long from, long to) {
        return to < lowest ? Stream.empty() : all.between(Math.max(from, lowest), to);
      }
    };
  }

  /** Returns the events from a number on, for a reader that mostly stops after a few. */
  default Stream<StoredEvent> from(long number) {
    // Ranges would cross a long gap slowly.
    return isShortened()
        ? between(number, last())
        : NumberRanges.upwards(number, last()).flatMap(range -> between(range.from(), range.to()));
  }

  /**
   * Goes from a number back to a lower one, for a reader that mostly stops soon.
   *
   * @param taken returns what is needed of an event; the events themselves may be too large to keep
   */
  default <T> Stream<T> backFrom(
      long number, long lowest, Function<StoredEvent, Optional<T>> taken) {
    long unbroken = Math.max(lowest, unbrokenFrom());
    Range kept = new Range(lowest, Math.min(number, unbroken - 1));
    return Stream.concat(NumberRanges.downwards(number, unbroken), Stream.of(kept))
        .filter(range -> range.from() <= range.to())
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
      public boolean isShortened() {
        return all.isShortened();
      }

      @Override
      public Stream<StoredEvent> between(long from, long to) {
        check.run();
        return all.between(from, to).peek(event -> check.run());
      }
    };
  }
}
