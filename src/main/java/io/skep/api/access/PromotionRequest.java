package io.skep.api.access;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.access.Action;
import io.skep.access.Kind;
import io.skep.access.Rights;
import io.skep.access.Verb;
import io.skep.api.http.IncomingRequest;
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
 * What a promotion needs and changes. Its body is replaced by the revisions of the canaries, so an
 * approval does not hold for those of a later update.
 */
record PromotionRequest(List<Action> actions, List<String> changes) {
  /** Judges the promotion of a stack, of which the client gets the services that it may read. */
  static PromotionRequest ofStack(IncomingRequest request, SwarmView view, Rights rights)
      throws IOException {
    String stack = request.target().segments().reversed().get(1);
    return of(
        request,
        view,
        PromotionRoutes.waitingIn(view, stack).stream()
            .filter(
                id ->
                    rights.allow(action(Verb.READ, view, id))
                        || rights.allow(action(Verb.UPDATE, view, id)))
            .toList());
  }

  static PromotionRequest of(IncomingRequest request, SwarmView view, List<ServiceId> ids)
      throws IOException {
    ObjectNode body = Json.object();
    ObjectNode judged = body.putObject(PromotionRoutes.JUDGED);
    List<String> changes = new ArrayList<>();
    for (ServiceId id : ids) {
      Service service = view.service(id).orElseThrow().value();
      long revision = service.waitingCanaries().map(CanaryPhase::since).orElse(service.revision());
      judged.put(id.value(), revision);
      changes.add("promote revision " + revision + " of " + service.name());
      changes.addAll(AskedChanges.ofPromotion(view, service));
    }
    request.body(); // What the client has sent must be consumed.
    request.replaceBody(body);
    return new PromotionRequest(
        ids.stream().map(id -> action(Verb.UPDATE, view, id)).toList(), changes);
  }

  private static Action action(Verb verb, SwarmView view, ServiceId id) {
    return new Action(verb, Kind.SERVICE, Labelled.find(view, Kind.SERVICE, id.value()).labels());
  }
}
