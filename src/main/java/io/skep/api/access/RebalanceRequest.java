package io.skep.api.access;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.access.Action;
import io.skep.access.Kind;
import io.skep.access.Verb;
import io.skep.api.http.ApiException;
import io.skep.api.http.IncomingRequest;
import io.skep.api.http.Json;
import io.skep.api.service.RebalanceRoutes;
import io.skep.model.Feature;
import io.skep.state.SwarmView;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Limits a rebalance request to the services that the client may update. */
final class RebalanceRequest {
  private static final Action UPDATE_ALL_SERVICES = new Action(Verb.UPDATE, Kind.SERVICE);

  private RebalanceRequest() {}

  /** Returns the required permissions. For a limited client, puts service IDs into the body. */
  static RequestActions read(RequestContext context) throws IOException {
    RequestActions actions =
        context.rights().allows(UPDATE_ALL_SERVICES)
            ? context.actionsOnAll()
            : restrictToAllowed(context);
    return actions.describedAs(context.request().body().utf8String());
  }

  private static RequestActions restrictToAllowed(RequestContext context) throws IOException {
    IncomingRequest request = context.request();
    SwarmView view = context.view();
    List<String> requestedNames =
        request.json().path("services").valueStream().map(JsonNode::asText).toList();
    // Until an upgrade is finished, the leader may not understand a list of allowed services.
    if (requestedNames.isEmpty() && !view.supports(Feature.LIMITED_REBALANCE)) {
      throw new ApiException(
          400, "services: none (expected: names, until the upgrade is finished)");
    }
    ObjectNode body = Json.object();
    ArrayNode ids =
        body.putArray(
            requestedNames.isEmpty() ? RebalanceRoutes.ALLOWED_SERVICES_FIELD : "services");
    Map<Action, String> serviceNameByAction = new LinkedHashMap<>();
    for (String name :
        requestedNames.isEmpty()
            ? view.serviceNames().keySet().stream().sorted().toList()
            : requestedNames) {
      LabelledObject service = LabelledObject.find(view, Kind.SERVICE, name);
      Action update = new Action(Verb.UPDATE, Kind.SERVICE, service.labels());
      boolean isAllowed = context.rights().allows(update);
      if (isAllowed || !requestedNames.isEmpty()) {
        ids.add(service.id());
        // Rebalancing skips a service that needs a second person's approval, so ask for none.
        if (!isAllowed || !view.policy().labelsRequireApproval(service.labels())) {
          serviceNameByAction.putIfAbsent(update, name);
        }
      }
    }
    request.replaceBody(body);
    return RequestActions.NONE.requiring(
        List.copyOf(serviceNameByAction.keySet()),
        action -> serviceNameByAction.getOrDefault(action, ""));
  }
}
