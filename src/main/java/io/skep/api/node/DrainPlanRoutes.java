package io.skep.api.node;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.Gate;
import io.skep.api.gate.Questions;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Json;
import io.skep.api.http.Router;
import io.skep.api.resource.ErrorResponses;
import io.skep.api.resource.ObjectLookup;
import io.skep.api.service.DryRun;
import io.skep.audit.history.DisplayNames;
import io.skep.model.NodeId;
import io.skep.model.TaskId;
import io.skep.orchestrator.Forecast;
import io.skep.state.SwarmView;

/** {@code GET /skep/v1/nodes/{id}/drain-plan}; see {@link Forecast#ofDrain}. */
public record DrainPlanRoutes(Gate gate) {
  public void addTo(Router.Builder routes) {
    routes.get(
        "/skep/v1/nodes/{id}/drain-plan",
        gate.reading(
            request ->
                gate.manager()
                    .questions()
                    .answer(Questions.Kind.PLANS, request, () -> plan(request))));
  }

  private ApiResponse plan(ApiRequest request) {
    ActiveSwarm swarm = gate.manager();
    SwarmView view = swarm.view().current();
    NodeId node = ObjectLookup.node(view, request.variable("id")).id();
    ObjectNode json =
        Json.object()
            .put("node", node.value())
            .put("name", new DisplayNames(view).node(node))
            .put("viewIndex", view.index());
    ArrayNode services = json.putArray("services");
    Forecast.ofDrain(
            view,
            node,
            ErrorResponses.meta(request),
            () -> new TaskId(swarm.ids().next()),
            swarm.questions().effort(request))
        .forEach((id, outcome) -> services.add(DryRun.effects(view, id, outcome)));
    return ApiResponse.json(200, json);
  }
}
