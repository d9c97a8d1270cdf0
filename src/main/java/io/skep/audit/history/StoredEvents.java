package io.skep.audit.history;

import io.skep.journal.StoredEvent;
import java.util.List;
import java.util.stream.Stream;

/** The log as it is stored, for searches that deserialize only few events. May read from disk. */
public interface StoredEvents {
  /** Returns at most {@code limit} events after an index, in order. */
  List<StoredEvent> stored(long index, int limit);

  /** Returns the events of one entity, for readers that need only some of them. */
  EntityEvents eventsOf(String persistenceId);

  /** Returns the index of the last event that is in the archive; 0 if none is. */
  default long archived() {
    return 0;
  }

  /**
   * Goes from an index back to a lower one, both inclusive, but not into the archive; reads lazily.
   */
  default Stream<StoredEvent> backFrom(long highest, long lowest) {
    return NumberRanges.downwards(highest, Math.max(archived() + 1, lowest))
        .flatMap(
            range ->
                Stream.iterate(
                    page(range.from() - 1, range.to()),
                    page -> !page.isEmpty(),
                    page -> page(page.getLast().index(), range.to()))
                    .flatMap(List::stream)
                    .toList()
                    .reversed()
                    .stream());
  }

  /** A page of large events may be shorter than asked for. */
  private List<StoredEvent> page(long after, long last) {
    return after >= last
        ? List.of()
        : stored(after, (int) (last - after)).stream()
            .filter(event -> event.index() <= last)
            .toList();
  }
}
