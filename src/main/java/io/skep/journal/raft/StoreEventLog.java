package io.skep.journal.raft;

import io.skep.entity.subscription.Subscription;
import io.skep.journal.EventListener;
import io.skep.journal.EventLog;
import io.skep.journal.LogSubscription;
import io.skep.journal.Pages;
import io.skep.journal.RecentEvents;
import io.skep.journal.StoredEvent;
import io.skep.model.EventPlace;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Implements {@link EventLog} on the RocksDB store, with a cache of the latest events. Up to {@link
 * #lastArchivedIndex}, all but a few retained events have moved to an archive, so the log has gaps.
 * An entity's "head" has its sequence numbers. An "emptied" event's payload was removed.
 */
final class StoreEventLog implements EventLog {

  private static final int PAGE_SIZE = 1_000;

  private final EventStore store;
  private final EntryApplier applier;
  private final EventReader reader;
  private final RecentEvents recent = new RecentEvents();
  private final Set<LogSubscription> subscriptions = ConcurrentHashMap.newKeySet();

  StoreEventLog(EventStore store, EntryApplier applier, EventReader reader) {
    this.store = store;
    this.applier = applier;
    this.reader = reader;
  }

  @Override
  public long lastIndex() {
    return applier.state().lastEventIndex();
  }

  @Override
  public List<StoredEvent> read(long afterIndex, int limit) {
    if (limit < 1) {
      throw new IllegalArgumentException("limit: " + limit + " (expected: >= 1)");
    }
    if (afterIndex >= lastIndex()) {
      return List.of();
    }
    var cached = recent.eventsAfter(afterIndex, limit);
    if (!cached.isEmpty() && afterIndex >= lastArchivedIndex()) {
      return cached;
    }
    var rows = store.eventsAfter(afterIndex, limit);
    // Read the archive boundary after the rows, so that it covers any gap in them.
    var boundary = store.state().archiveBoundary();
    if (afterIndex < boundary.index()) {
      var retained =
          rows.stream()
              .filter(row -> row.index() < boundary.index())
              .map(row -> toEvent(row, boundary.index()))
              .toList();
      // After the last retained event, a placeholder moves the reader past the gap.
      return retained.isEmpty() ? List.of(boundary.placeholder()) : retained;
    }
    var stored = rows.stream().map(reader::event).toList();
    recent.clearIfAnyEmptied(stored);
    return stored;
  }

  @Override
  public long lastArchivedIndex() {
    return applier.state().archiveBoundary().index();
  }

  @Override
  public Stream<StoredEvent> retainedEvents() {
    long lastArchivedIndex = lastArchivedIndex();
    return Pages.stream(
            () -> store.eventsAfter(0, PAGE_SIZE),
            last -> store.eventsAfter(last.index(), PAGE_SIZE))
        .takeWhile(row -> row.index() <= lastArchivedIndex)
        .map(row -> toEvent(row, lastArchivedIndex));
  }

  @Override
  public boolean isPartlyArchived(String persistenceId) {
    return lastArchivedIndex() > 0 && applier.head(persistenceId).hasArchivedEvents();
  }

  /**
   * Converts a row to an event. One in the archived range is marked DETACHED (not replayable) if
   * earlier events of its entity are archived, or the entity was removed since; otherwise KEPT.
   */
  private StoredEvent toEvent(EventStore.IndexedRow indexed, long lastArchivedIndex) {
    var event = reader.event(indexed);
    if (indexed.index() > lastArchivedIndex) {
      return event;
    }
    var head = applier.head(event.persistenceId());
    boolean isDetached =
        event.sequenceNr() > 1 && (head.hasArchivedEvents() || head.highestSequenceNr() == 0);
    return event.withPlace(isDetached ? EventPlace.DETACHED : EventPlace.KEPT);
  }

  @Override
  public Optional<StoredEvent> get(long index) {
    return store
        .event(index)
        .map(row -> toEvent(new EventStore.IndexedRow(index, row), lastArchivedIndex()));
  }

  @Override
  public List<StoredEvent> readEntity(String persistenceId) {
    return streamEntity(persistenceId).toList();
  }

  @Override
  public Stream<StoredEvent> streamEntity(String persistenceId) {
    return streamEntity(persistenceId, 1, Long.MAX_VALUE);
  }

  @Override
  public long lastSequenceNr(String persistenceId) {
    return applier.head(persistenceId).highestSequenceNr();
  }

  @Override
  public Stream<StoredEvent> streamEntity(String persistenceId, long from, long to) {
    var entityHead = applier.head(persistenceId);
    return store
        .eventsOf(
            persistenceId,
            Math.max(from, entityHead.deletedTo() + 1),
            Math.min(to, entityHead.highestSequenceNr()))
        .map(row -> toEvent(row, lastArchivedIndex()));
  }

  @Override
  public Subscription subscribe(long afterIndex, EventListener listener) {
    var subscription = new LogSubscription(this, afterIndex, listener, subscriptions::remove);
    subscriptions.add(subscription);
    subscription.start();
    return subscription;
  }

  /** Wakes the subscribers after the store got events that bypassed {@link #onApplied}. */
  void wakeSubscribers() {
    subscriptions.forEach(LogSubscription::wake);
  }

  /** Called by the thread that applies the log when new events are in the store. */
  void onApplied(List<EventStore.IndexedRow> events) {
    if (!subscriptions.isEmpty()) {
      for (var each : events) {
        int size = each.row().body().payload().encrypted().length; // encrypted size
        // Large events are not cached, so that a page from the cache is small.
        if (size <= EventStore.LARGE_EVENT_BYTES) {
          recent.add(reader.event(each), size);
        }
      }
      subscriptions.forEach(LogSubscription::wake);
    }
  }

  void close() {
    subscriptions.forEach(LogSubscription::close);
  }
}
