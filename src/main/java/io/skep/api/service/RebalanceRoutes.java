package io.skep.api.service;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.ManagerGate;
import io.skep.api.gate.QueryPools;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.ApprovalHeader;
import io.skep.api.http.Json;
import io.skep.api.http.Router;
import io.skep.api.resource.ErrorResponses;
import io.skep.api.resource.ObjectLookup;
import io.skep.audit.history.DisplayNames;
import io.skep.automation.Rebalancing;
import io.skep.entity.CommandResult;
import io.skep.entity.service.Service;
import io.skep.entity.service.ServiceCommand;
import io.skep.model.LeftData;
import io.skep.model.Meta;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.limit.Limit;
import io.skep.orchestrator.ForecastBudget;
import io.skep.state.SwarmView;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** {@code POST /skep/v1/rebalance}: moves tasks to spread them evenly over the nodes. */
public record RebalanceRoutes(ManagerGate gate) {
  /** The body field in which access control lists the services that may be rebalanced, by ID. */
  public static final String ALLOWED_SERVICES_FIELD = "among";

  public void addTo(Router.Builder routes) {
    routes.post(
        "/skep/v1/rebalance",
        gate.onLeader(
            request ->
                gate.activeSwarm()
                    .queryPools()
                    .submit(QueryPools.Kind.PLANS, request, () -> rebalance(request))));
  }

  /** Plans and starts an update for each named service, or else for all that are allowed. */
  private ApiResponse rebalance(ApiRequest request) {
    ActiveSwarm swarm = gate.activeSwarm();
    SwarmView initialView = swarm.view().current();
    List<ServiceId> namedServices =
        request
            .json()
            .path("services")
            .valueStream()
            .map(name -> ObjectLookup.service(initialView, name.asText()).id())
            .distinct()
            .toList();
    Meta meta = ErrorResponses.commandMeta(request);
    DisplayNames names = new DisplayNames(initialView);
    ObjectNode result = Json.object();
    ArrayNode moves = result.putArray("moves");
    ObjectNode skipped = result.putObject("skipped");
    SwarmView view = initialView;
    for (ServiceId id :
        namedServices.isEmpty()
            ? allowedServices(initialView, request.json().path(ALLOWED_SERVICES_FIELD))
            : namedServices) {
      request.requireConnected();
      Service service = initialView.service(id).orElseThrow().value();
      Optional<String> skipReason =
          Rebalancing.skipReason(initialView, id, !namedServices.isEmpty());
      ForecastBudget budget = swarm.queryPools().planBudget(request);
      Rebalancing plan =
          skipReason.isPresent()
              ? null
              : Rebalancing.of(view, id, meta, () -> new TaskId(swarm.ids().next()), budget)
                  .orElse(null);
      if (plan == null && !budget.shouldContinue().getAsBoolean()) {
        skipReason =
            Optional.of("its plan takes too long; see the setting " + Limit.PLAN_TIME.setting());
      }
      if (plan != null && !request.isDryRun()) {
        skipReason = update(swarm, id, plan.command(), meta);
      }
      if (skipReason.isPresent()) {
        skipped.put(service.name(), skipReason.get());
      } else if (plan != null) {
        plan.moves()
            .forEach(
                move ->
                    moves
                        .addObject()
                        .put("task", service.name() + "." + move.slot())
                        .put("from", names.node(move.from()))
                        .put("to", names.node(move.to())));
        for (Rebalancing.Move move : plan.moves()) {
          if (!move.leftBehind().isEmpty()) { // local volumes that stay on the old node
            result
                .withArrayProperty("warnings")
                .add(
                    service.name()
                        + "."
                        + move.slot()
                        + " "
                        + LeftData.describe(move.leftBehind()));
          }
        }
        view = plan.viewAfter(); // the simulated state, on which the next plan builds
      }
    }
    return ApiResponse.json(200, ApprovalHeader.markIfApprovalNeeded(request, result));
  }

  private static List<ServiceId> allowedServices(SwarmView view, JsonNode allowedIds) {
    Set<String> ids = allowedIds.valueStream().map(JsonNode::asText).collect(Collectors.toSet());
    return new TreeMap<>(view.serviceNames())
        .values().stream().filter(id -> !allowedIds.isArray() || ids.contains(id.value())).toList();
  }

  /** Runs the command. Returns a refusal instead of throwing, so that other services proceed. */
  private static Optional<String> update(
      ActiveSwarm swarm, ServiceId id, ServiceCommand command, Meta meta) {
    CommandResult result = ApiException.await(swarm.commands().service(id, command, meta));
    if (result instanceof CommandResult.Refused refused) {
      return Optional.of(refused.why().message());
    }
    ErrorResponses.requireDone(result);
    return Optional.empty();
  }
}
