package io.skep.audit.history;

import io.skep.entity.retention.HistoryRemoved;
import io.skep.journal.EventLog;
import io.skep.journal.JournalUnavailableException;
import io.skep.journal.LogStart;
import io.skep.journal.StoredEvent;
import io.skep.model.EntityKind;
import io.skep.model.EventPlace;
import io.skep.state.LoggedEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Converts stored events to those that the view is computed from.
 *
 * <p>Where the retention has removed the content of events, the view lacks some parts. They were
 * recorded before, and are added to the event at the horizon, so that the view is exact from there
 * on. In the same way, the stand-in for archived events gets the state after them. Thread-safe.
 */
public final class HistoryReader {
  private static final String HORIZONS = EntityKind.HISTORY.persistenceId(HistoryRemoved.ID);

  /**
   * If there are at least this many events, all cores deserialize them, which takes most of the
   * time when a long log is read.
   */
  private static final int MANY = 100;

  private final Function<String, List<StoredEvent>> entities;
  private volatile @Nullable HistoryRemoved newest;

  /** Creates it for this log. */
  public HistoryReader(EventLog log) {
    this(log::readEntity);
  }

  /**
   * Creates it for events that are not in a log.
   *
   * @param entities returns the events of one of the retention's entities, in order
   */
  public HistoryReader(Function<String, List<StoredEvent>> entities) {
    this.entities = entities;
  }

  /**
   * Converts events.
   *
   * @throws JournalUnavailableException if the horizon cannot be read yet; a later call may succeed
   */
  public List<LoggedEvent> read(List<StoredEvent> events) {
    if (events.size() >= MANY) {
      events.parallelStream().forEach(StoredEvent::payload);
    }
    List<LoggedEvent> read = new ArrayList<>(events.size());
    for (StoredEvent event : events) {
      if (event.payload() instanceof LogStart start) {
        read.add(
            ArchiveRecord.among(entities.apply(ArchiveRecord.entity(start.index())), start.index())
                .standIn());
        continue;
      }
      if (event.place() != EventPlace.LIVE) {
        read.add(LoggedEvents.of(event));
        continue;
      }
      HistoryRemoved horizon = newest;
      if (event.isEmptied()
          && isOfState(event)
          && (horizon == null || event.index() > horizon.index())) {
        horizon = horizonAfter(event);
        newest = horizon;
      }
      LoggedEvent logged = LoggedEvents.of(event);
      read.add(
          horizon != null && horizon.index() == event.index()
              ? new LoggedEvent(
                  logged.index(), logged.persistenceId(), logged.recorded(), horizon.derived())
              : logged);
    }
    return read;
  }

  private static boolean isOfState(StoredEvent event) {
    return switch (EntityKind.of(event.persistenceId())) {
      case SWARM, NODE, SERVICE, TASK, SECRET, CONFIG, NETWORK, VOLUME -> true;
      case SUBSCRIPTION, DEPLOYMENT, MOVE, DATA, REQUEST, REFUSAL, ACCESS, EXEC, HISTORY, TERM ->
          false;
    };
  }

  private HistoryRemoved horizonAfter(StoredEvent emptied) {
    List<StoredEvent> records = entities.apply(HORIZONS);
    if (!records.isEmpty()
        && LoggedEvents.of(records.getLast()).recorded().event() instanceof HistoryRemoved last
        && last.index() >= emptied.index()) {
      return last;
    }
    throw new JournalUnavailableException(
        JournalUnavailableException.Reason.DATABASE,
        emptied + " was removed by the retention, whose record has not been read yet");
  }
}
