package io.skep.api.exec;

import io.skep.api.http.ApiException;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.IncomingRequest;
import io.skep.api.http.Json;
import io.skep.api.json.DockerMapper;
import io.skep.api.proxy.EngineClient;
import io.skep.model.OneOffNames;
import io.skep.model.Principal;
import io.skep.model.ServiceId;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.BooleanSupplier;

/** Routes requests about a task's container to the engine of its node. Thread-safe; blocks. */
public final class TaskProxy {
  private static final int MAX_EXECS = 10_000;

  private record Exec(String clientName, String id) {}

  /** The exec instances created through this manager, least recently used first. */
  private final SequencedMap<Exec, TaskContainer> execs = new LinkedHashMap<>(16, 0.75f, true);

  private final NodeEngines engines;

  public TaskProxy(NodeEngines engines) {
    this.engines = engines;
  }

  public synchronized Optional<TaskContainer> findExec(Principal client, String id) {
    return Optional.ofNullable(execs.get(new Exec(client.subject(), id)));
  }

  private synchronized void remember(Exec exec, TaskContainer container) {
    execs.put(exec, container);
    if (execs.size() > MAX_EXECS) {
      execs.pollFirstEntry();
    }
  }

  /** Routes to the container's engine, except /skep paths (Skep's own). 404 if its node is down. */
  public void route(IncomingRequest request, TaskContainer container) throws IOException {
    List<String> path = request.target().segments();
    if (path.getFirst().equals("containers")) {
      request.replacePathSegment(
          1, engines.isLocal(container.node()) ? container.id() : container.name());
    }
    if (path.getLast().equals("exec")) {
      request.respondWith(createExec(request, container));
    } else if (!engines.isLocal(container.node())) {
      BooleanSupplier isUp =
          () ->
              engines
                  .lifecycle()
                  .activeSwarm()
                  .flatMap(swarm -> swarm.view().current().node(container.node()))
                  .filter(node -> !node.value().isDown())
                  .isPresent();
      if (!isUp.getAsBoolean()) {
        // 404 instead of 503, so that "docker inspect" goes on to look up the task.
        throw new ApiException(
            404, "No such container: " + container.name() + ": its node is down");
      }
      if (path.getLast().equals("wait") && isServiceRemoved(container)) {
        // 404 as in Docker Swarm. Terraform would wait only for the grace period, and then fail.
        throw new ApiException(
            404, "No such container: " + container.name() + ": its service has been removed");
      }
      request.abortUnless(isUp);
      if (!path.getFirst().equals("skep")) {
        request.sendTo(engines.of(container.node()));
      }
    }
  }

  private boolean isServiceRemoved(TaskContainer container) {
    ServiceId service = container.task().serviceId();
    // A one-off task (skep run) has a service ID that belongs to no stored service.
    return !OneOffNames.isOneOff(service)
        && engines
            .lifecycle()
            .activeSwarm()
            .flatMap(swarm -> swarm.view().current().service(service))
            .isEmpty();
  }

  private ApiResponse createExec(IncomingRequest request, TaskContainer container)
      throws IOException {
    EngineClient.Response response =
        EngineClient.call(
            engines.of(container.node()),
            "POST",
            request.target().toString(),
            Json.line(DockerMapper.tree(ExecConfig.of(request))));
    if (response.head().status() == 201) {
      remember(
          new Exec(request.principal().subject(), Json.tree(response.body()).path("Id").asText()),
          container);
    }
    return new ApiResponse(
        response.head().status(),
        Optional.of("application/json"),
        List.of(),
        new ApiResponse.InMemory(response.body()));
  }

  public NodeEngines engines() {
    return engines;
  }
}
