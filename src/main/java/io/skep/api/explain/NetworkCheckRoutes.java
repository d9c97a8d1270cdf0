package io.skep.api.explain;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.ManagerGate;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Router;
import io.skep.diagnosis.network.NetworkFault;
import io.skep.diagnosis.network.NetworkReport;
import io.skep.diagnosis.network.TraceStep;
import io.skep.state.SwarmView;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Routes that diagnose networks. {@code GET /skep/v1/networks/check} reports connectivity faults
 * between nodes, {@code GET /skep/v1/networks/trace} follows one connection step by step, and
 * {@code GET /skep/v1/networks/{id}/explain} lists who uses a network's addresses.
 */
public record NetworkCheckRoutes(ManagerGate gate) {
  private static final String PREFIX = "/skep/v1/networks/";

  public void addTo(Router.Builder routes) {
    // These two query the nodes, and only the leader has sessions with the nodes.
    routes.get(PREFIX + "check", gate.onLeader(this::check));
    routes.get(PREFIX + "trace", gate.onLeader(this::trace));
    routes.get(
        PREFIX + "{id}/explain", gate.consistentRead(gate.withView(NetworkCheckRoutes::explain)));
  }

  private CompletionStage<ApiResponse> check(ApiRequest request) {
    return gate.activeSwarm()
        .networkCheck()
        .checkAll()
        .thenApply(result -> ApiResponse.json(200, json(result)));
  }

  private static ObjectNode json(NetworkReport report) {
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    json.put("nodes", report.nodes());
    addFaults(report.faults(), json.putArray("faults"));
    addFaults(report.unchecked(), json.putArray("unchecked"));
    // Overlay networks whose gateway address is on a host, as Skep 0.2.0 created them.
    addFaults(report.hostGateways(), json.putArray("oldLayout"));
    return json;
  }

  private static void addFaults(List<NetworkFault> findings, ArrayNode json) {
    for (NetworkFault fault : findings) {
      ObjectNode each = json.addObject().put("from", fault.from());
      if (!fault.to().isEmpty()) {
        each.put("to", fault.to());
      }
      each.put("problem", fault.problem()).put("remedy", fault.remedy());
    }
  }

  private CompletionStage<ApiResponse> trace(ApiRequest request) {
    ActiveSwarm swarm = gate.activeSwarm();
    TraceEndResolver ends = new TraceEndResolver(swarm.view().current());
    return swarm
        .networkCheck()
        .trace(
            ends.source(requiredParameter(request, "from")),
            ends.destination(requiredParameter(request, "to")))
        .thenApply(steps -> ApiResponse.json(200, json(steps)));
  }

  private static String requiredParameter(ApiRequest request, String parameter) {
    String value = request.query().text(parameter);
    if (value.isEmpty()) {
      throw new ApiException(400, parameter + ": missing (expected: a task, service or container)");
    }
    return value;
  }

  private static ObjectNode json(List<TraceStep> steps) {
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    json.put("works", steps.stream().allMatch(TraceStep::works));
    ArrayNode all = json.putArray("steps");
    for (TraceStep step : steps) {
      ObjectNode each = all.addObject().put("works", step.works());
      if (!step.node().isEmpty()) {
        each.put("node", step.node());
      }
      each.put("text", step.text());
    }
    return json;
  }

  private static CompletionStage<ApiResponse> explain(
      ApiRequest request, Supplier<SwarmView> view) {
    NetworkUseJson uses = new NetworkUseJson(view.get());
    return CompletableFuture.completedFuture(
        ApiResponse.json(200, uses.ofNetwork(request.variable("id"))));
  }
}
