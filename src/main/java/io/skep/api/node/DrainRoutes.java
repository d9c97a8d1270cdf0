package io.skep.api.node;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.api.gate.ManagerGate;
import io.skep.api.gate.QueryPools;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Json;
import io.skep.api.http.Router;
import io.skep.api.resource.ErrorResponses;
import io.skep.api.resource.ObjectLookup;
import io.skep.audit.history.DisplayNames;
import io.skep.model.NodeId;
import io.skep.orchestrator.DrainProgress;
import io.skep.state.SwarmView;
import java.util.Locale;
import java.util.Optional;

/** {@code GET /skep/v1/nodes/{id}/drain}: reports the progress of a node's drain, per task. */
public record DrainRoutes(ManagerGate gate) {
  public void addTo(Router.Builder routes) {
    routes.get(
        "/skep/v1/nodes/{id}/drain",
        gate.consistentRead(
            request ->
                gate.activeSwarm()
                    .queryPools()
                    // the thread pool for dry runs and forecasts
                    .submit(QueryPools.Kind.PLANS, request, () -> progress(request))));
  }

  private ApiResponse progress(ApiRequest request) {
    SwarmView view = gate.activeSwarm().view().current();
    NodeId node = ObjectLookup.node(view, request.variable("id")).id();
    DisplayNames names = new DisplayNames(view);
    Optional<DrainProgress> found =
        DrainProgress.of(view, node, ErrorResponses.commandMeta(request).time());
    ObjectNode json =
        Json.object()
            .put("node", node.value())
            .put("name", names.node(node))
            .put("state", found.map(it -> it.isDone() ? "drained" : "draining").orElse("none"))
            // No task is overdue or left without a replacement.
            .put("clean", found.map(DrainProgress::isClean).orElse(true));
    ArrayNode tasks = json.putArray("tasks");
    found.ifPresent(
        progress -> {
          json.put("since", progress.drain().since().toString());
          progress.drain().finiteDeadline().ifPresent(end -> json.put("deadline", end.toString()));
          progress.tasks().forEach(each -> tasks.add(toJson(each, names)));
        });
    return ApiResponse.json(200, json);
  }

  private static ObjectNode toJson(DrainProgress.TaskProgress task, DisplayNames names) {
    ObjectNode json =
        Json.object()
            .put("task", task.id().value())
            .put("service", task.task().serviceName())
            .put("slot", task.task().slot())
            .put("phase", task.phase().name().toLowerCase(Locale.ROOT))
            .put("reason", task.reason())
            .put("overdue", task.overdue()) // Still on the node at the drain's deadline.
            // Running, and cannot be replaced before the deadline.
            .put("stays", task.stays());
    Optional.ofNullable(task.to()).ifPresent(to -> json.put("to", names.node(to)));
    return json;
  }
}
