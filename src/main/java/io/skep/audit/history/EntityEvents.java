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
 * Random access to the events of one entity (an object such as a service) by sequence number.
 * Events that history retention has removed are missing or have no content. May read from disk.
 */
public interface EntityEvents {
  /** Returns the highest sequence number; 0 if there was no event. */
  long lastSequenceNr();

  /** Returns the events within two inclusive bounds, in order and read lazily. */
  Stream<StoredEvent> between(long from, long to);

  /** Whether some events were moved to the archive. The first and the latest remain readable. */
  default boolean isPartlyArchived() {
    return false;
  }

  /** Returns the lowest sequence number from which no event is missing due to archiving. */
  default long contiguousFrom() {
    if (!isPartlyArchived()) {
      return 1;
    }
    long first = 1;
    long previous = 0;
    for (Iterator<StoredEvent> all = between(1, lastSequenceNr()).iterator(); all.hasNext(); ) {
      StoredEvent event = all.next();
      first = event.sequenceNr() == previous + 1 ? first : event.sequenceNr();
      previous = event.sequenceNr();
      if (event.place() == EventPlace.LIVE) { // past the archived range
        break;
      }
    }
    return first;
  }

  /** Returns these events without those below a sequence number. */
  default EntityEvents since(long lowest) {
    EntityEvents all = this;
    return new EntityEvents() {
      @Override
      public long lastSequenceNr() {
        return all.lastSequenceNr();
      }

      @Override
      public Stream<StoredEvent> between(long from, long to) {
        return to < lowest ? Stream.empty() : all.between(Math.max(from, lowest), to);
      }
    };
  }

  /** Streams the events from a sequence number on, optimized for callers that stop early. */
  default Stream<StoredEvent> from(long sequenceNr) {
    // Reading in batches would be slow across the long gap that archiving leaves.
    return isPartlyArchived()
        ? between(sequenceNr, lastSequenceNr())
        : NumberRanges.upwards(sequenceNr, lastSequenceNr())
            .flatMap(range -> between(range.from(), range.to()));
  }

  /**
   * Streams the events backwards, down to {@code lowest}, optimized for callers that stop early.
   * Buffers only what {@code extract} returns, because whole events may be too large.
   */
  default <T> Stream<T> backwardsFrom(
      long sequenceNr, long lowest, Function<StoredEvent, Optional<T>> extract) {
    long contiguousFrom = Math.max(lowest, contiguousFrom());
    Range beforeGap = new Range(lowest, Math.min(sequenceNr, contiguousFrom - 1));
    return Stream.concat(NumberRanges.downwards(sequenceNr, contiguousFrom), Stream.of(beforeGap))
        .filter(range -> range.from() <= range.to())
        .flatMap(
            range ->
                between(range.from(), range.to())
                    .flatMap(event -> extract.apply(event).stream())
                    .toList()
                    .reversed()
                    .stream());
  }

  /** Wraps the complete in-memory list of an entity's events, numbering them from 1. */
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
      public long lastSequenceNr() {
        return events.size();
      }

      @Override
      public Stream<StoredEvent> between(long from, long to) {
        return events.stream()
            .filter(event -> event.sequenceNr() >= from && event.sequenceNr() <= to);
      }
    };
  }

  /** Returns these events with a check before each read. The check aborts the read by throwing. */
  default EntityEvents checkedBy(Runnable check) {
    EntityEvents all = this;
    return new EntityEvents() {
      @Override
      public long lastSequenceNr() {
        return all.lastSequenceNr();
      }

      @Override
      public boolean isPartlyArchived() {
        return all.isPartlyArchived();
      }

      @Override
      public Stream<StoredEvent> between(long from, long to) {
        check.run();
        return all.between(from, to).peek(event -> check.run());
      }
    };
  }
}
