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
 * Converts stored events to the form from which the swarm's state is computed. Thread-safe.
 *
 * <p>Retention erases the content of old events ("empties" them), up to an index called the
 * horizon, and first records the state derived from them in a {@link HistoryRemoved}. This reader
 * attaches that state to the event at the horizon, so that the computed state is exact from there
 * on. Likewise, it replaces the marker for archived events ({@link LogStart}) with a placeholder
 * that carries the state after them.
 */
public final class HistoryReader {
  private static final String RETENTION_ENTITY =
      EntityKind.HISTORY.persistenceId(HistoryRemoved.ID);

  /** Batches of this size are deserialized in parallel, as that dominates reading a long log. */
  private static final int PARALLEL_THRESHOLD = 100;

  private final Function<String, List<StoredEvent>> eventsOfEntity;
  private volatile @Nullable HistoryRemoved latestHorizon;

  public HistoryReader(EventLog log) {
    this(log::readEntity);
  }

  /** Reads without a log. The function returns the events of a persistence ID, oldest first. */
  public HistoryReader(Function<String, List<StoredEvent>> eventsOfEntity) {
    this.eventsOfEntity = eventsOfEntity;
  }

  /**
   * Converts a batch of events.
   *
   * @throws JournalUnavailableException if the horizon's record is not yet readable; try again
   */
  public List<LoggedEvent> read(List<StoredEvent> events) {
    if (events.size() >= PARALLEL_THRESHOLD) {
      events.parallelStream().forEach(StoredEvent::payload); // deserializes and caches
    }
    List<LoggedEvent> converted = new ArrayList<>(events.size());
    for (StoredEvent event : events) {
      if (event.payload() instanceof LogStart start) {
        converted.add(
            ArchiveRecord.findIn(
                    eventsOfEntity.apply(ArchiveRecord.persistenceId(start.index())), start.index())
                .placeholder());
        continue;
      }
      if (event.place() != EventPlace.LIVE) { // left over from the archived part of the log
        converted.add(LoggedEvents.of(event));
        continue;
      }
      HistoryRemoved horizon = latestHorizon;
      if (event.isEmptied()
          && affectsState(event)
          && (horizon == null || event.index() > horizon.index())) {
        horizon = horizonCovering(event);
        latestHorizon = horizon;
      }
      LoggedEvent logged = LoggedEvents.of(event);
      converted.add(
          horizon != null && horizon.index() == event.index()
              ? new LoggedEvent(
                  logged.index(), logged.persistenceId(), logged.recorded(), horizon.derived())
              : logged);
    }
    return converted;
  }

  private static boolean affectsState(StoredEvent event) {
    return switch (EntityKind.of(event.persistenceId())) {
      case SWARM, NODE, SERVICE, TASK, SECRET, CONFIG, NETWORK, VOLUME -> true;
      case SUBSCRIPTION, DEPLOYMENT, MOVE, DATA, REQUEST, REFUSAL, ACCESS, EXEC, HISTORY, TERM ->
          false;
    };
  }

  private HistoryRemoved horizonCovering(StoredEvent emptied) {
    List<StoredEvent> records = eventsOfEntity.apply(RETENTION_ENTITY);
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
