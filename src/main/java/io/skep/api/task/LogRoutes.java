package io.skep.api.task;

import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.ManagerGate;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Router;
import io.skep.api.resource.ObjectLookup;
import io.skep.api.resource.ObjectLookup.Found;
import io.skep.entity.service.Service;
import io.skep.entity.task.Task;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.spec.TaskSpec;
import io.skep.model.spec.container.ContainerSpec;
import io.skep.state.SwarmView;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** The routes for logs of services and tasks. A view is a snapshot of the swarm's state. */
public final class LogRoutes {
  private final ManagerGate gate; // rejects requests unless this node is a manager

  public LogRoutes(ManagerGate gate) {
    this.gate = gate;
  }

  public void addTo(Router.Builder routes) {
    routes.get("/services/{id}/logs", this::serviceLogs).get("/tasks/{id}/logs", this::taskLogs);
  }

  private CompletionStage<ApiResponse> serviceLogs(ApiRequest request) {
    LogQuery.requireStdoutOrStderr(request);
    ActiveSwarm swarm = gate.activeSwarm();
    Found<ServiceId, Service> found =
        ObjectLookup.service(swarm.view().current(), request.variable("id"));
    LogStream.TaskSelector selector = LogStream.TaskSelector.ofService(found.id());
    return respond(swarm, request, selector, hasTty(found.value().spec().taskTemplate()));
  }

  private CompletionStage<ApiResponse> taskLogs(ApiRequest request) {
    LogQuery.requireStdoutOrStderr(request);
    ActiveSwarm swarm = gate.activeSwarm();
    Found<TaskId, Task> found = ObjectLookup.task(swarm.view().current(), request.variable("id"));
    LogStream.TaskSelector selector =
        new LogStream.TaskSelector(
            view -> List.of(found.id()), view -> mayStillRun(view, found.id()));
    return respond(swarm, request, selector, hasTty(found.value().spec()));
  }

  private static boolean mayStillRun(SwarmView view, TaskId id) {
    return view.task(id).filter(task -> task.value().isRunnable()).isPresent();
  }

  private static boolean hasTty(@Nullable TaskSpec spec) {
    ContainerSpec container = spec == null ? null : spec.containerSpec();
    return container != null && container.tty();
  }

  private static CompletionStage<ApiResponse> respond(
      ActiveSwarm swarm, ApiRequest request, LogStream.TaskSelector selector, boolean tty) {
    LogQuery query = LogQuery.of(request);
    LogFrames frames = new LogFrames(!tty, query.timestamps(), query.details());
    Optional<String> type =
        request.version().atLeast(1, 42)
            ? Optional.of(
                tty
                    ? "application/vnd.docker.raw-stream"
                    : "application/vnd.docker.multiplexed-stream")
            : Optional.empty();
    return CompletableFuture.completedFuture(
        ApiResponse.stream(
            200, type, LogStream.of(swarm, selector, query, frames, Thread::startVirtualThread)));
  }
}
