package io.skep.audit.retention;

import io.skep.entity.service.Automatic;
import io.skep.entity.service.Automatic.Kind;
import io.skep.entity.service.ServiceEvent.ServiceUpdated;
import io.skep.journal.EventLog;
import io.skep.journal.StoredEvent;
import io.skep.model.Recorded;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Finds superseded updates of existing services, whose content the history retention may erase:
 * scheduled job runs and automatic scalings whose next event is of the same kind. The service's
 * state does not depend on them. The last of each series stays, and with it the revision that a
 * rollback returns to. Updates that are not marked {@link Automatic} stay too, because later
 * revisions are counted from them.
 */
final class SupersededUpdates {
  private final EventLog log;

  /** Each service's latest event with content, if that is a run or a scaling. */
  private final Map<String, Optional<Update>> last = new HashMap<>();

  private final Map<String, List<Long>> superseded = new LinkedHashMap<>();

  private record Update(long index, Kind kind) {}

  SupersededUpdates(EventLog log) {
    this.log = log;
  }

  /** Adds a service's next event, which an interrupted pass may have erased ("emptied"). */
  void add(StoredEvent event) {
    String service = event.persistenceId();
    Optional<Update> current = asUpdate(event);
    if (event.isEmptied()) {
      last.computeIfAbsent(service, first -> previousUpdate(event));
      return;
    }
    if (current.isPresent()) {
      last.computeIfAbsent(service, first -> previousUpdate(event))
          .filter(earlier -> earlier.kind() == current.get().kind())
          .ifPresent(
              earlier ->
                  superseded
                      .computeIfAbsent(service, first -> new ArrayList<>())
                      .add(earlier.index()));
    }
    last.put(service, current);
  }

  /** Returns the indexes of the superseded updates, by their service's persistence ID. */
  Map<String, List<Long>> indexesByService() {
    return superseded;
  }

  /** Returns the preceding run or scaling, which an earlier pass kept because it was the latest. */
  private Optional<Update> previousUpdate(StoredEvent event) {
    long sequenceNr = event.sequenceNr() - 1;
    return log.streamEntity(event.persistenceId(), sequenceNr, sequenceNr)
        .findFirst()
        // Reread by index: the entity's own copy of an event is erased before the log's.
        .flatMap(earlier -> log.get(earlier.index()))
        .flatMap(SupersededUpdates::asUpdate);
  }

  private static Optional<Update> asUpdate(StoredEvent event) {
    Automatic automatic =
        event.payload() instanceof Recorded<?> recorded
                && recorded.event() instanceof ServiceUpdated updated
            ? updated.automatic()
            : null;
    return automatic != null && (automatic.kind() == Kind.RUN || automatic.kind() == Kind.SCALING)
        ? Optional.of(new Update(event.index(), automatic.kind()))
        : Optional.empty();
  }
}
