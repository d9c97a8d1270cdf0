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

  static RequestActions service(RequestContext it) throws IOException {
    Labelled service = it.pinObjectToUpdate();
    return it.on(service).changing(pinCanaries(it, List.of(new ServiceId(service.id()))));
  }

  /** Covers only those services of the stack that the client may read or update. */
  static RequestActions stack(RequestContext it) throws IOException {
    String stack = it.request().target().segments().reversed().get(1);
    List<ServiceId> ids =
        PromotionRoutes.waitingIn(it.view(), stack).stream()
            .filter(
                id ->
                    it.rights().allow(action(Verb.READ, it.view(), id))
                        || it.rights().allow(action(Verb.UPDATE, it.view(), id)))
            .toList();
    return RequestActions.NONE
        .needing(ids.stream().map(id -> action(Verb.UPDATE, it.view(), id)).toList())
        .changing(pinCanaries(it, ids));
  }

  /** Puts the canaries' revisions into the body; returns how they differ from the old specs. */
  private static List<String> pinCanaries(RequestContext it, List<ServiceId> ids)
      throws IOException {
    ObjectNode body = Json.object();
    ObjectNode judged = body.putObject(PromotionRoutes.JUDGED);
    List<String> changes = new ArrayList<>();
    for (ServiceId id : ids) {
      Service service = it.view().service(id).orElseThrow().value();
      long revision = service.waitingCanaries().map(CanaryPhase::since).orElse(service.revision());
      judged.put(id.value(), revision);
      changes.add("promote revision " + revision + " of " + service.name());
      changes.addAll(AskedChanges.between(it.view(), service.stable().spec(), service.spec()));
    }
    it.request().body(); // The original body must be read before it is replaced.
    it.request().replaceBody(body);
    return changes;
  }

  private static Action action(Verb verb, SwarmView view, ServiceId id) {
    return new Action(verb, Kind.SERVICE, Labelled.find(view, Kind.SERVICE, id.value()).labels());
  }
}
