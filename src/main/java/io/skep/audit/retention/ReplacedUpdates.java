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
 * Finds the runs and scalings of living services that their state does not depend on: those whose
 * next event is of the same kind. So the last one of each series stays, and with it the revision
 * that a rollback returns to. Updates without a mark stay too, as later revisions are counted from
 * them.
 */
final class ReplacedUpdates {
  private final EventLog log;

  /** For each service so far, its last event with content if that is a run or a scaling. */
  private final Map<String, Optional<Update>> last = new HashMap<>();

  private final Map<String, List<Long>> found = new LinkedHashMap<>();

  private record Update(long index, Kind kind) {}

  ReplacedUpdates(EventLog log) {
    this.log = log;
  }

  /** Takes the next event of a living service. It may be emptied, if this has been begun before. */
  void add(StoredEvent event) {
    String service = event.persistenceId();
    Optional<Update> now = update(event);
    if (event.isEmptied()) {
      last.computeIfAbsent(service, first -> before(event));
      return;
    }
    if (now.isPresent()) {
      last.computeIfAbsent(service, first -> before(event))
          .filter(earlier -> earlier.kind() == now.get().kind())
          .ifPresent(
              earlier ->
                  found.computeIfAbsent(service, first -> new ArrayList<>()).add(earlier.index()));
    }
    last.put(service, now);
  }

  /** Returns the indexes of the replaced updates, by the persistence id of their service. */
  Map<String, List<Long>> found() {
    return found;
  }

  /** Looks at the event that an earlier horizon had to keep, as it was the last one then. */
  private Optional<Update> before(StoredEvent event) {
    long number = event.sequenceNr() - 1;
    return log.streamEntity(event.persistenceId(), number, number)
        .findFirst()
        .flatMap(earlier -> log.get(earlier.index())) // The log is emptied after the entity's rows.
        .flatMap(ReplacedUpdates::update);
  }

  private static Optional<Update> update(StoredEvent event) {
    Automatic mark =
        event.payload() instanceof Recorded<?> recorded
                && recorded.event() instanceof ServiceUpdated updated
            ? updated.automatic()
            : null;
    return mark != null && (mark.kind() == Kind.RUN || mark.kind() == Kind.SCALING)
        ? Optional.of(new Update(event.index(), mark.kind()))
        : Optional.empty();
  }
}
