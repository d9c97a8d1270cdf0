package io.skep.audit.history;

import io.skep.journal.EventLog;
import io.skep.journal.LogStart;
import io.skep.journal.StoredEvent;
import io.skep.state.LiveView;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Reads past events from the journal. May read from disk, but never waits for the network. */
public final class EventHistory implements StoredEvents {
  private static final int PAGE_SIZE = 1_000;

  private final EventLog log;
  private final HistoryReader reader;
  private final Runnable abortCheck;

  public EventHistory(EventLog log) {
    this(log, new HistoryReader(log), () -> {});
  }

  private EventHistory(EventLog log, HistoryReader reader, Runnable abortCheck) {
    this.log = log;
    this.reader = reader;
    this.abortCheck = abortCheck;
  }

  /** Returns a copy that runs a check before each read. The check aborts the read by throwing. */
  public EventHistory checkedBy(Runnable newCheck) {
    return new EventHistory(log, reader, newCheck);
  }

  public Optional<LoggedEvent> get(long index) {
    abortCheck.run();
    return log.get(index).map(LoggedEvents::of);
  }

  public List<LoggedEvent> eventsAfter(long index, int limit) {
    abortCheck.run();
    return reader.read(log.read(index, limit));
  }

  /**
   * Passes the selected events after {@code after}, up to and including {@code last}, to a
   * consumer, in order. Only the selected events are deserialized, which is the expensive step.
   */
  public void forEach(
      long after, long last, Predicate<StoredEvent> selected, Consumer<LoggedEvent> consumer) {
    long position = after;
    while (position < last) {
      abortCheck.run();
      List<StoredEvent> page = log.read(position, PAGE_SIZE);
      if (page.isEmpty()) {
        return;
      }
      page.stream()
          .filter(
              event ->
                  event.index() <= last && !event.persistenceId().equals(LogStart.PLACEHOLDER_ID))
          .filter(selected)
          .map(LoggedEvents::of)
          .forEachOrdered(consumer);
      position = page.getLast().index();
    }
  }

  /** Returns the swarm's state before the event with this index, from the nearest snapshot. */
  public SwarmView viewBefore(LiveView live, long index) {
    return live.at(
        index - 1, after -> eventsAfter(after, Math.clamp(index - 1 - after, 1, PAGE_SIZE)));
  }

  @Override
  public long lastArchivedIndex() {
    return log.lastArchivedIndex();
  }

  @Override
  public List<StoredEvent> readAfter(long index, int limit) {
    abortCheck.run();
    return log.read(index, limit);
  }

  @Override
  public EntityEvents eventsOf(String persistenceId) {
    return new EntityEvents() {
      @Override
      public long lastSequenceNr() {
        return log.lastSequenceNr(persistenceId);
      }

      @Override
      public boolean isPartlyArchived() {
        return log.isPartlyArchived(persistenceId);
      }

      @Override
      public Stream<StoredEvent> between(long from, long to) {
        return log.streamEntity(persistenceId, from, to);
      }
    }.checkedBy(abortCheck);
  }

  Optional<LoggedEvent> lastEventOf(String persistenceId) {
    EntityEvents events = eventsOf(persistenceId);
    long last = events.lastSequenceNr();
    return events.between(last, last).findFirst().map(LoggedEvents::of);
  }

  /** Returns all events of an entity, oldest first. Reads lazily, as they may not fit the heap. */
  public Stream<LoggedEvent> streamEventsOf(String persistenceId) {
    return log.streamEntity(persistenceId)
        .map(
            event -> {
              abortCheck.run();
              return LoggedEvents.of(event);
            });
  }
}
