package io.skep.simulation;

import io.skep.audit.history.EntityEvents;
import io.skep.journal.EventListener;
import io.skep.journal.EventLog;
import io.skep.journal.StoredEvent;
import io.skep.state.LoggedEvent;
import java.util.List;
import java.util.Optional;

/** The log of {@link InMemoryCommands}, for the code that reads past events. */
public record InMemoryLog(InMemoryCommands commands) implements EventLog {
  @Override
  public long lastIndex() {
    return commands.size();
  }

  @Override
  public List<StoredEvent> read(long afterIndex, int limit) {
    return commands.log().stream().skip(afterIndex).limit(limit).map(InMemoryLog::stored).toList();
  }

  @Override
  public Optional<StoredEvent> get(long index) {
    return read(index - 1, 1).stream().findFirst();
  }

  @Override
  public List<StoredEvent> readEntity(String persistenceId) {
    EntityEvents events =
        EntityEvents.of(
            commands.log().stream()
                .filter(event -> event.persistenceId().equals(persistenceId))
                .toList());
    return events.between(1, events.lastSequenceNr()).toList();
  }

  /** The numbers within an entity are left out, as readers of the whole log do not use them. */
  private static StoredEvent stored(LoggedEvent event) {
    return StoredEvent.of(
        event.index(),
        1,
        event.recorded().meta().time(),
        event.persistenceId(),
        1,
        event.recorded());
  }

  @Override
  public Subscription subscribe(long afterIndex, EventListener listener) {
    throw new UnsupportedOperationException("a log in memory is read, not followed");
  }
}
