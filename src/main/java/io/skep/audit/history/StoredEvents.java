package io.skep.audit.history;

import io.skep.journal.StoredEvent;
import java.util.List;
import java.util.stream.Stream;

/** The serialized event log, for searches that deserialize few events. May read from disk. */
public interface StoredEvents {
  /** Returns at most {@code limit} events after an index, in order. */
  List<StoredEvent> readAfter(long index, int limit);

  /** Returns the events of one entity, such as a service, by its Pekko persistence ID. */
  EntityEvents eventsOf(String persistenceId);

  /** Returns the index of the last event that is in the archive; 0 if none is. */
  default long lastArchivedIndex() {
    return 0;
  }

  /** Streams lazily backwards in batches, between inclusive indexes. Skips archived events. */
  default Stream<StoredEvent> backFrom(long highest, long lowest) {
    return NumberRanges.downwards(highest, Math.max(lastArchivedIndex() + 1, lowest))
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

  /** Reads the next events up to {@code last}; may return fewer if the events are large. */
  private List<StoredEvent> page(long after, long last) {
    return after >= last
        ? List.of()
        : readAfter(after, (int) (last - after)).stream()
            .filter(event -> event.index() <= last)
            .toList();
  }
}
