package io.skep.api.access;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.access.Action;
import io.skep.access.Kind;
import io.skep.access.Verb;
import io.skep.api.http.Json;
import io.skep.api.service.PromotionRoutes;
import io.skep.entity.service.CanaryPhase;
import io.skep.entity.service.Service;
import io.skep.model.ServiceId;
import io.skep.state.SwarmView;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Determines the permissions for promoting canaries; see {@link RequestReaders}. Replaces the body
 * with the canaries' revisions, so that an approval does not cover a later update's canaries.
 */
final class PromotionRequests {
  private PromotionRequests() {}

  static RequestActions service(RequestContext context) throws IOException {
    LabelledObject service = context.resolveForUpdate();
    return context
        .actionsOn(service)
        .withChanges(pinCanaries(context, List.of(new ServiceId(service.id()))));
  }

  /** Covers only those services of the stack that the client may read or update. */
  static RequestActions stack(RequestContext context) throws IOException {
    String stack = context.request().target().segments().reversed().get(1);
    List<ServiceId> ids =
        PromotionRoutes.awaitingPromotion(context.view(), stack).stream()
            .filter(
                id ->
                    context.rights().allows(action(Verb.READ, context.view(), id))
                        || context.rights().allows(action(Verb.UPDATE, context.view(), id)))
            .toList();
    return RequestActions.NONE
        .requiring(ids.stream().map(id -> action(Verb.UPDATE, context.view(), id)).toList())
        .withChanges(pinCanaries(context, ids));
  }

  /** Puts the canaries' revisions into the body; returns the spec changes, for the approver. */
  private static List<String> pinCanaries(RequestContext context, List<ServiceId> ids)
      throws IOException {
    ObjectNode body = Json.object();
    ObjectNode revisions = body.putObject(PromotionRoutes.AUTHORIZED_REVISIONS_FIELD);
    List<String> changes = new ArrayList<>();
    for (ServiceId id : ids) {
      Service service = context.view().service(id).orElseThrow().value();
      // since() is the revision that introduced the canaries' spec.
      long revision =
          service.unpromotedCanaries().map(CanaryPhase::since).orElse(service.revision());
      revisions.put(id.value(), revision);
      changes.add("promote revision " + revision + " of " + service.name());
      changes.addAll(
          ChangeDescriptions.between(
              context.view(), service.withoutCanaries().spec(), service.spec()));
    }
    context.request().body(); // The original body must be read before it is replaced.
    context.request().replaceBody(body);
    return changes;
  }

  private static Action action(Verb verb, SwarmView view, ServiceId id) {
    return new Action(
        verb, Kind.SERVICE, LabelledObject.find(view, Kind.SERVICE, id.value()).labels());
  }
}
