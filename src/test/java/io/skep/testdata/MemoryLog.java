package io.skep.testdata;

import io.skep.journal.EventListener;
import io.skep.journal.EventLog;
import io.skep.journal.StoredEvent;
import io.skep.model.Cause;
import io.skep.model.Meta;
import io.skep.model.Principal;
import io.skep.model.Recorded;
import io.skep.state.LiveView;
import io.skep.state.LoggedEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A log in memory, for tests of its readers. It also feeds a view. */
public final class MemoryLog implements EventLog {
  private final List<StoredEvent> events = new ArrayList<>();
  private final LiveView view = new LiveView();
  private int reads;
  private long eventsRead;

  /** Writes an event that was caused by the test itself. */
  public long write(String persistenceId, Object event, Cause cause) {
    return write(persistenceId, event, Principal.system("test"), cause);
  }

  /** Writes an event, one second after the previous one; returns its index. */
  public synchronized long write(
      String persistenceId, Object event, Principal principal, Cause cause) {
    long index = events.size() + 1L;
    Meta meta = new Meta(Life.START.plusSeconds(index), principal, cause);
    return write(persistenceId, new Recorded<>(meta, event));
  }

  /** Writes an event with its time; returns its index. */
  public synchronized long write(String persistenceId, Recorded<?> recorded) {
    long index = events.size() + 1L;
    long number = readEntity(persistenceId).size() + 1L;
    events.add(StoredEvent.of(index, 1, recorded.meta().time(), persistenceId, number, recorded));
    view.feed(List.of(new LoggedEvent(index, persistenceId, recorded)));
    return index;
  }

  /** Returns the view after all events. */
  public LiveView view() {
    return view;
  }

  /** Returns how often the log was read. */
  public synchronized int reads() {
    return reads;
  }

  /** Returns how many events these reads have returned. */
  public synchronized long eventsRead() {
    return eventsRead;
  }

  @Override
  public synchronized long lastIndex() {
    return events.size();
  }

  @Override
  public synchronized List<StoredEvent> read(long afterIndex, int limit) {
    reads++;
    int from = (int) Math.min(afterIndex, events.size());
    eventsRead += Math.min(events.size() - from, limit);
    return List.copyOf(events.subList(from, Math.min(events.size(), from + limit)));
  }

  @Override
  public synchronized Optional<StoredEvent> get(long index) {
    return index < 1 || index > events.size()
        ? Optional.empty()
        : Optional.of(events.get((int) index - 1));
  }

  @Override
  public synchronized List<StoredEvent> readEntity(String persistenceId) {
    return events.stream().filter(event -> event.persistenceId().equals(persistenceId)).toList();
  }

  @Override
  public Subscription subscribe(long afterIndex, EventListener listener) {
    throw new UnsupportedOperationException("a log in memory is read, not followed");
  }
}
