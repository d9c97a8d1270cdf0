package io.skep.audit.history;

import io.skep.audit.undo.References;
import io.skep.entity.service.Service;
import io.skep.model.EntityKind;
import io.skep.model.ServiceId;
import io.skep.state.SwarmView;
import java.util.Optional;

/** Finds the revision to suggest as a rollback target for a service whose update has failed. */
public final class RollbackTarget {
  private RollbackTarget() {}

  /**
   * Returns the last successfully rolled out revision, if its task spec differs from the current
   * one and all objects that it references still exist. The service's previous spec is not enough,
   * because after two failed updates it is broken too. May read from disk.
   */
  public static Optional<Revision> of(StoredEvents log, SwarmView view, ServiceId id) {
    Service service = view.service(id).orElseThrow().value();
    // Jobs, and updates whose canary tasks still await promotion, get no suggestion.
    if (service.spec().runsToCompletion() || service.awaitsPromotion()) {
      return Optional.empty();
    }
    return ServiceRevisions.of(log.eventsOf(EntityKind.SERVICE.persistenceId(id.value())), view, id)
        .flatMap(LastGoodRevision::of)
        .filter(good -> !RepeatedSpecs.sameTaskSpec(good.spec(), service.spec()))
        .filter(good -> References.allExist(view, good.spec()));
  }
}
