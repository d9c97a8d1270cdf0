package io.skep.journal;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * All events of the swarm in the order in which they were committed.
 *
 * <p>Indexes start at 1 and have no gaps after {@link #lastArchivedIndex}. The index of an object's
 * last event is its {@code Version.Index} in Docker's API. Thread-safe. No method waits for other
 * managers, but {@link #read} and {@link #get} may read from disk.
 */
public interface EventLog {

  /** The highest applied event index, 0 while the log is empty. */
  long lastIndex();

  /**
   * The highest index that this manager has ever seen. It exceeds {@link #lastIndex} while the log
   * is still being read from a database, or if the database has lost events.
   */
  default long highestSeenIndex() {
    return lastIndex();
  }

  /** The index of the last event that has moved to an archive; 0 if none has. */
  default long lastArchivedIndex() {
    return 0;
  }

  /** The few events up to {@link #lastArchivedIndex} that stay in the log; ordered and lazy. */
  default Stream<StoredEvent> retainedEvents() {
    return Stream.empty();
  }

  /** Whether some, but not all, of an entity's events have left the log for the archive. */
  default boolean isPartlyArchived(String persistenceId) {
    return false;
  }

  /**
   * Returns up to {@code limit} (at least 1) events after an index, in order; 0 starts at the
   * first. A reader that is behind {@link #lastArchivedIndex} gets the {@link #retainedEvents}, and
   * then, in a separate call, a {@link LogStart#placeholder} event for the archived events.
   */
  List<StoredEvent> read(long afterIndex, int limit);

  /** The event with this index; empty if it was never written or was deleted. */
  Optional<StoredEvent> get(long index);

  /** All events of one entity, oldest first. If they may be many, use {@link #streamEntity}. */
  List<StoredEvent> readEntity(String persistenceId);

  /** Like {@link #readEntity}, but reads a few MiB at a time, as the stream is consumed. */
  default Stream<StoredEvent> streamEntity(String persistenceId) {
    return readEntity(persistenceId).stream();
  }

  /** Like {@link #streamEntity}, for the sequence numbers within two inclusive bounds. */
  default Stream<StoredEvent> streamEntity(String persistenceId, long from, long to) {
    return streamEntity(persistenceId)
        .filter(event -> event.sequenceNr() >= from && event.sequenceNr() <= to);
  }

  /** The highest sequence number of an entity; 0 if it never had an event. */
  default long lastSequenceNr(String persistenceId) {
    return streamEntity(persistenceId).mapToLong(StoredEvent::sequenceNr).max().orElse(0);
  }

  /**
   * Subscribes to the log: first to the stored events after {@code afterIndex}, then to new ones,
   * in index order and without duplicates. No batch is delivered after the subscription's close has
   * returned, unless close was called by the listener itself.
   *
   * <p>The listener runs on a separate thread and never blocks the log; a slow listener gets older
   * events from the store. If a listener throws, the error is logged and its subscription ends.
   */
  Subscription subscribe(long afterIndex, EventListener listener);

  interface Subscription extends AutoCloseable {
    @Override
    void close();
  }
}
