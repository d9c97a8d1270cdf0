package io.skep.api.output;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.ManagerGate;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Router;
import io.skep.api.resource.ObjectLookup;
import io.skep.audit.history.DisplayNames;
import io.skep.audit.output.FailedTaskOutput;
import io.skep.audit.output.Failure;
import io.skep.audit.output.KeptOutput;
import io.skep.model.ServiceId;
import io.skep.protocol.TaskOutput;
import io.skep.state.SwarmView;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;

/**
 * {@code GET} and {@code DELETE /skep/v1/services/{id}/output}: shows or deletes the last log lines
 * that the leader has saved from a service's failed tasks.
 */
public record OutputRoutes(ManagerGate gate, Executor blockingExecutor) {
  private static final String PATH = "/skep/v1/services/{id}/output";
  private static final int UNAVAILABLE = 503;

  private interface Operation {
    ObjectNode apply(FailedTaskOutput output, SwarmView view, ServiceId service);
  }

  public Router.Builder addTo(Router.Builder routes) {
    return addTo(
        routes, PATH, (view, request) -> ObjectLookup.service(view, request.variable("id")).id());
  }

  /** Adds the routes under another path; {@code service} finds the service of a request. */
  public Router.Builder addTo(
      Router.Builder routes, String path, BiFunction<SwarmView, ApiRequest, ServiceId> service) {
    return routes
        .get(path, gate.onLeader(request -> respond(request, service, OutputRoutes::show)))
        .delete(path, gate.onLeader(request -> respond(request, service, OutputRoutes::remove)));
  }

  private CompletionStage<ApiResponse> respond(
      ApiRequest request,
      BiFunction<SwarmView, ApiRequest, ServiceId> service,
      Operation operation) {
    ActiveSwarm swarm = gate.activeSwarm();
    SwarmView view = swarm.view().current();

    FailedTaskOutput output =
        swarm
            .failedTaskOutput()
            .orElseThrow(() -> new ApiException(UNAVAILABLE, ManagerGate.NO_MANAGER));
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            return ApiResponse.json(
                200, operation.apply(output, view, service.apply(view, request)));
          } catch (FailedTaskOutput.Unavailable | UncheckedIOException e) {
            throw new ApiException(UNAVAILABLE, e.getMessage() + "; try again");
          }
        },
        blockingExecutor);
  }

  private static ObjectNode show(FailedTaskOutput output, SwarmView view, ServiceId service) {
    FailedTaskOutput.ServiceOutput saved = output.read(service);
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    json.put("service", service.value())
        .put("name", new DisplayNames(view).service(service))
        .put("off", saved.disabledReason().orElse(null));
    ArrayNode tasks = json.putArray("tasks");
    saved.entries().forEach(entry -> writeEntry(tasks.addObject(), entry));
    return json;
  }

  private static void writeEntry(ObjectNode json, KeptOutput.Entry entry) {
    Failure failure = entry.failure();
    TaskOutput output = entry.output();
    json.put("task", failure.task().value())
        .put("name", failure.name())
        .put("node", failure.node().value())
        .put("hostname", failure.hostname())
        .put("revision", failure.revision())
        .put("time", failure.time().toString())
        .put("error", failure.error())
        .put("first", entry.first()); // Whether it began a series of failures.
    ArrayNode lines = json.putArray("lines");
    for (TaskOutput.Line line : output.lines()) {
      lines
          .addObject()
          .put("time", line.time().toString())
          .put("stream", line.stderr() ? "stderr" : "stdout")
          .put("text", line.text());
    }
    // "cut": earlier lines are omitted. "note": why there is no output.
    json.put("cut", output.cut())
        .put("healthCheck", output.healthCheck())
        .put("note", output.note());
  }

  private static ObjectNode remove(FailedTaskOutput output, SwarmView view, ServiceId service) {
    FailedTaskOutput.Removed removed = output.remove(service);
    ObjectNode json = JsonNodeFactory.instance.objectNode().put("removed", removed.taskCount());
    ArrayNode pending = json.putArray("pending"); // managers that will remove it later
    removed.unreachedManagers().stream()
        .map(new DisplayNames(view)::node)
        .sorted()
        .forEach(pending::add);
    return json;
  }
}
