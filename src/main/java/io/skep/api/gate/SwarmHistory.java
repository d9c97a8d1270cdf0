package io.skep.api.gate;

import io.skep.api.http.ApiRequest;
import io.skep.audit.history.EntityEvents;
import io.skep.audit.history.EventHistory;
import io.skep.audit.history.StoredEvents;
import io.skep.journal.Pages;
import io.skep.journal.StoredEvent;
import io.skep.state.LoggedEvent;
import java.util.List;
import java.util.stream.Stream;

/** The retained part of the swarm's event log. May read from disk, so actors must not call it. */
@FunctionalInterface
public interface SwarmHistory extends StoredEvents {
  int PAGE_SIZE = 1000;

  /** Returns up to {@code limit} (at least 1) events after an index, in order; 0 is the start. */
  List<LoggedEvent> eventsAfter(long index, int limit);

  /** Lazily returns all events of one entity, oldest first; empty if it never existed. */
  default Stream<LoggedEvent> of(String persistenceId) {
    return all().filter(event -> event.persistenceId().equals(persistenceId));
  }

  /** Like {@link #eventsAfter}, but as stored. This default omits terms, numbers and types. */
  @Override
  default List<StoredEvent> readAfter(long index, int limit) {
    return eventsAfter(index, limit).stream()
        .map(
            event ->
                StoredEvent.of(
                    event.index(),
                    0,
                    event.recorded().meta().time(),
                    event.persistenceId(),
                    0,
                    event.recorded()))
        .toList();
  }

  @Override
  default EntityEvents eventsOf(String persistenceId) {
    return EntityEvents.of(of(persistenceId).toList());
  }

  default Stream<LoggedEvent> all() {
    return streamAfter(0);
  }

  /** Returns all events after an index in order, read lazily. */
  default Stream<LoggedEvent> streamAfter(long index) {
    return Pages.stream(
        () -> eventsAfter(index, PAGE_SIZE), last -> eventsAfter(last.index(), PAGE_SIZE));
  }

  /** Wraps this history so that reads throw an ApiException once the client disconnects. */
  default SwarmHistory cancellableBy(ApiRequest request) {
    SwarmHistory delegate = this;
    return new SwarmHistory() {
      @Override
      public List<LoggedEvent> eventsAfter(long index, int limit) {
        request.requireConnected();
        return delegate.eventsAfter(index, limit);
      }

      @Override
      public List<StoredEvent> readAfter(long index, int limit) {
        request.requireConnected();
        return delegate.readAfter(index, limit);
      }

      @Override
      public long lastArchivedIndex() {
        return delegate.lastArchivedIndex();
      }

      @Override
      public Stream<LoggedEvent> of(String persistenceId) {
        return delegate.of(persistenceId).peek(event -> request.requireConnected());
      }

      @Override
      public EntityEvents eventsOf(String persistenceId) {
        return delegate.eventsOf(persistenceId).checkedBy(request::requireConnected);
      }
    };
  }

  static SwarmHistory of(EventHistory eventHistory) {
    return new SwarmHistory() {
      @Override
      public List<LoggedEvent> eventsAfter(long index, int limit) {
        return eventHistory.eventsAfter(index, limit);
      }

      @Override
      public List<StoredEvent> readAfter(long index, int limit) {
        return eventHistory.readAfter(index, limit);
      }

      @Override
      public long lastArchivedIndex() {
        return eventHistory.lastArchivedIndex();
      }

      @Override
      public Stream<LoggedEvent> of(String persistenceId) {
        return eventHistory.streamEventsOf(persistenceId);
      }

      @Override
      public EntityEvents eventsOf(String persistenceId) {
        return eventHistory.eventsOf(persistenceId);
      }
    };
  }
}
