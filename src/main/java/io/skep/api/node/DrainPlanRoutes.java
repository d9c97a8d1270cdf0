package io.skep.api.node;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.ManagerGate;
import io.skep.api.gate.QueryPools;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Json;
import io.skep.api.http.Router;
import io.skep.api.resource.ErrorResponses;
import io.skep.api.resource.ObjectLookup;
import io.skep.api.service.DryRun;
import io.skep.audit.history.DisplayNames;
import io.skep.model.Meta;
import io.skep.model.NodeId;
import io.skep.model.TaskId;
import io.skep.model.spec.DrainDeadline;
import io.skep.orchestrator.DrainDataRule;
import io.skep.orchestrator.DrainForecast;
import io.skep.orchestrator.Forecast;
import io.skep.orchestrator.deploy.DrainConflict;
import io.skep.orchestrator.volume.VolumeWaits;
import io.skep.state.SwarmView;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * {@code GET /skep/v1/nodes/{id}/drain-plan}: predicts what draining a node would do. In the
 * response, {@code deadlineAfter} is in seconds, {@code moves} are task starts and stops, and
 * {@code leavesData} and {@code withData} list services that would leave local volumes behind.
 */
public record DrainPlanRoutes(ManagerGate gate) {
  public void addTo(Router.Builder routes) {
    routes.get(
        "/skep/v1/nodes/{id}/drain-plan",
        gate.consistentRead(
            request ->
                gate.activeSwarm()
                    .queryPools()
                    .submit(QueryPools.Kind.PLANS, request, () -> plan(request))));
  }

  private ApiResponse plan(ApiRequest request) {
    ActiveSwarm swarm = gate.activeSwarm();
    SwarmView view = swarm.view().current();
    NodeId node = ObjectLookup.node(view, request.variable("id")).id();
    ObjectNode json =
        Json.object()
            .put("node", node.value())
            .put("name", new DisplayNames(view).node(node))
            .put("viewIndex", view.index());
    ArrayNode services = json.putArray("services");
    Optional<String> deadline = request.query().value("deadline");
    ErrorResponses.throwIfRejected(
        deadline.flatMap(text -> DrainDeadline.validate("deadline", text)));
    Meta meta = ErrorResponses.commandMeta(request);
    DrainForecast forecast =
        DrainForecast.of(
            view,
            node,
            deadline.orElse(null),
            meta,
            () -> new TaskId(swarm.ids().next()),
            swarm.queryPools().planBudget(request));
    forecast
        .drain()
        .finiteDeadline()
        .ifPresent(
            end ->
                json.put(
                    "deadlineAfter", Math.max(0, Duration.between(meta.time(), end).toSeconds())));
    forecast
        .services()
        .forEach(
            (id, outcome) -> {
              ObjectNode effects = DryRun.effects(view, id, outcome);
              for (int i = 0; i < outcome.actions().size(); i++) {
                Forecast.Action move = outcome.actions().get(i);
                if (node.equals(move.node())
                    && forecast.drain().isOverdue(meta.time().plus(move.delay()))) {
                  effects
                      .withObject("/moves/" + i)
                      .put("warning", "stays until the deadline stops it");
                }
                if (move.kind() == Forecast.Action.Kind.START) {
                  ObjectNode start = effects.withObject("/moves/" + i);
                  VolumeWaits.replacementWaitReason(view, node, id, move.slot())
                      .ifPresent(why -> start.put("warning", why));
                }
              }
              services.add(
                  effects
                      .put("goesDown", forecast.causesOutage(id, meta.time()))
                      .put("staysWithData", forecast.waitsForDataNode(id)));
            });
    List<DrainConflict> conflicts = DrainConflict.of(view, node); // deployments in progress
    List<String> losingDataInDeployments =
        conflicts.stream().flatMap(each -> each.servicesLosingData().stream()).toList();
    DrainDataRule.servicesLeavingData(view, node, forecast, losingDataInDeployments)
        .forEach(json.putArray("leavesData")::add);
    for (DrainConflict each : conflicts) {
      ObjectNode deployment =
          json.withArrayProperty("deployments")
              .addObject()
              .put("id", each.id().value())
              .put("stack", each.stack());
      each.servicesLosingData().forEach(deployment.putArray("withData")::add);
    }
    return ApiResponse.json(200, json);
  }
}
