package io.skep.api.task;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.ManagerGate;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.BoundedNumber;
import io.skep.api.http.Json;
import io.skep.api.http.Query;
import io.skep.api.http.Router;
import io.skep.api.json.GoTime;
import io.skep.api.resource.ObjectLookup;
import io.skep.audit.history.DisplayNames;
import io.skep.entity.task.Task;
import io.skep.model.NodeId;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.spec.ContainerStatus;
import io.skep.state.SwarmView;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * {@code GET /skep/v1/services/{id}/lines}: a service's log in pages from its end, or as a
 * download. Runs on the leader, because only the leader has sessions with the agents.
 */
public record LogLineRoutes(ManagerGate gate, Executor blockingExecutor) {
  public void addTo(Router.Builder routes) {
    routes.get("/skep/v1/services/{id}/lines", gate.onLeader(this::respond));
  }

  private CompletionStage<ApiResponse> respond(ApiRequest request) {
    ActiveSwarm swarm = gate.activeSwarm();
    SwarmView view = swarm.view().current();
    Query query = request.query();
    Map<TaskId, String> tasks =
        taskNames(
            view, ObjectLookup.service(view, request.variable("id")).id(), query.text("task"));
    if (query.flag("download")) {
      tasks.replaceAll((id, name) -> name + "." + DisplayNames.shortId(id.value()));
      return CompletableFuture.completedFuture(
          ApiResponse.stream(
                  200,
                  Optional.of("text/plain; charset=utf-8"),
                  LogDownload.of(swarm.logs(), tasks, blockingExecutor))
              .with("Content-Disposition", "attachment"));
    }
    String before = query.text("before");
    LogPage page =
        new LogPage(
            swarm.logs(),
            before.isEmpty() ? LogPage.Cursor.END : LogPage.Cursor.parse(before),
            query.text("search"),
            BoundedNumber.of(query, "limit", 1, 10_000).orElse(1000));
    return CompletableFuture.supplyAsync(
        () ->
            ApiResponse.json(
                200, json(page.read(tasks.keySet(), request::requireConnected), tasks, view)),
        blockingExecutor);
  }

  /** Returns the display names of the tasks that have a container, oldest task first. */
  private static Map<TaskId, String> taskNames(SwarmView view, ServiceId service, String idPrefix) {
    List<TaskId> ids =
        view.tasksOf(service).stream()
            .filter(id -> id.value().startsWith(idPrefix))
            .sorted(Comparator.comparingLong(id -> view.task(id).orElseThrow().createdIndex()))
            .toList();
    if (ids.isEmpty() && !idPrefix.isEmpty()) {
      throw new ApiException(404, "task " + idPrefix + " not found in this service");
    }
    Map<TaskId, String> names = new LinkedHashMap<>();
    for (TaskId id : ids) {
      Task task = view.task(id).orElseThrow().value();
      ContainerStatus container = task.status().containerStatus();
      NodeId node = task.nodeId();
      if (node != null
          && container != null
          && !Objects.toString(container.containerId(), "").isEmpty()) {
        names.put(
            id,
            task.serviceName()
                + "."
                + (task.slot() > 0 ? task.slot() : new DisplayNames(view).node(node)));
      }
    }
    return names;
  }

  private static ObjectNode json(LogPage.Lines page, Map<TaskId, String> names, SwarmView view) {
    ObjectNode json = Json.object();
    ArrayNode lines = json.putArray("lines");
    for (NewestLines.Line line : page.lines()) {
      lines
          .addObject()
          .put("time", GoTime.formatFixed(line.time()))
          .put("task", line.task().value())
          .put("name", names.get(line.task()))
          .put("stream", line.stream().name().toLowerCase(Locale.ROOT))
          .put("text", line.text());
    }
    Optional.ofNullable(page.olderCursor()).ifPresent(older -> json.put("older", older.toString()));
    ArrayNode missing = json.putArray("missing");
    page.readErrors()
        .forEach(
            (task, why) ->
                missing
                    .addObject()
                    .put("task", task.value())
                    .put("reason", readableError(why, task, view)));
    return json;
  }

  /** Strips Docker's gRPC prefix from an error, and replaces the node's ID with its name. */
  private static String readableError(String error, TaskId task, SwarmView view) {
    String reason = error.replaceFirst("^rpc error: .*? for the following reasons: ", "");
    return view.task(task)
        .map(each -> each.value().nodeId())
        .map(node -> reason.replace(node.value(), new DisplayNames(view).node(node)))
        .orElse(reason);
  }
}
