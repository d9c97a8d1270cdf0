package io.skep.audit.history;

import io.skep.audit.undo.References;
import io.skep.entity.service.Service;
import io.skep.model.EntityKind;
import io.skep.model.ServiceId;
import io.skep.state.SwarmView;
import java.util.Optional;

/** Finds the revision to offer for a service whose update has not got through. */
public final class RollbackTarget {
  private RollbackTarget() {}

  /**
   * Returns the last revision that was rolled out, if it has other tasks than the service now and
   * nothing that it uses was removed. The previous spec would not do, as it is broken too after a
   * second attempt. May read from disk.
   */
  public static Optional<Revision> of(StoredEvents log, SwarmView view, ServiceId id) {
    Service service = view.service(id).orElseThrow().value();
    if (service.spec().runsToCompletion() || service.awaitsPromotion()) {
      return Optional.empty();
    }
    return ServiceRevisions.of(log.eventsOf(EntityKind.SERVICE.persistenceId(id.value())), view, id)
        .flatMap(LastRolledOut::of)
        .filter(good -> !RepeatedSpecs.sameTasks(good.spec(), service.spec()))
        .filter(good -> References.allExist(view, good.spec()));
  }
}
