package io.skep.api.run;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.api.exec.NodeEngines;
import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.ManagerGate;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.BoundedNumber;
import io.skep.api.http.Handler;
import io.skep.api.http.Router;
import io.skep.api.json.DockerMapper;
import io.skep.api.resource.ErrorResponses;
import io.skep.api.resource.ObjectLookup;
import io.skep.entity.task.Task;
import io.skep.model.Feature;
import io.skep.model.NodeId;
import io.skep.model.TaskId;
import io.skep.model.spec.TaskState;
import io.skep.orchestrator.oneoff.RunOutcome;
import io.skep.orchestrator.oneoff.RunRequest;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The routes of {@code skep run}, which runs a command in a one-off task. The manager that the
 * client contacted serves them, so that a command survives a change of leader. The output is one
 * long response, and input arrives in separate requests.
 */
public final class RunRoutes {
  private static final String RUN_PATH = "/skep/v1/runs/{id}/";
  private static final Duration PLACEMENT_TIMEOUT = Duration.ofSeconds(20);
  private static final List<String> SIGNALS =
      List.of("HUP", "INT", "QUIT", "KILL", "TERM", "USR1", "USR2");
  private static final List<String> FIELDS =
      Stream.of(RunRequest.class.getRecordComponents())
          .map(
              field ->
                  field.getName().substring(0, 1).toUpperCase(Locale.ROOT)
                      + field.getName().substring(1))
          .toList();

  private record SessionKey(String subject, String task) {} // subject identifies the client

  private final Map<SessionKey, RunSession> sessions = new ConcurrentHashMap<>();
  private final ManagerGate gate; // refuses requests unless this node is a manager
  private final RunLeaderRequests leaderRequests;
  private final NodeEngines engines;

  public RunRoutes(ManagerGate gate, RunLeaderRequests leaderRequests, NodeEngines engines) {
    this.gate = gate;
    this.leaderRequests = leaderRequests;
    this.engines = engines;
  }

  public void addTo(Router.Builder routes) {
    routes
        .post("/skep/v1/services/{id}/run", blocking(this::run))
        .post(RUN_PATH + "input", blocking(this::writeInput))
        .post(RUN_PATH + "resize", blocking(this::resize))
        .post(RUN_PATH + "signal", blocking(this::signal));
  }

  private static Handler blocking(Function<ApiRequest, ApiResponse> handler) {
    return request ->
        CompletableFuture.supplyAsync(() -> handler.apply(request), Thread::startVirtualThread);
  }

  public static RunRequest parseRequest(JsonNode body) {
    RunRequest request = DockerMapper.read(body, RunRequest.class);
    Optional<String> fault =
        body.propertyStream()
            .map(Map.Entry::getKey)
            .filter(key -> FIELDS.stream().noneMatch(key::equalsIgnoreCase))
            .map(key -> "field: " + key + " (expected: " + String.join(", ", FIELDS) + ")")
            .findFirst()
            .or(request::validationError);
    if (fault.isPresent()) {
      throw new ApiException(400, fault.get());
    }
    return request;
  }

  private ApiResponse run(ApiRequest request) {
    RunRequest runRequest = parseRequest(request.json());
    // The service revision that the client was authorized for; 0 for any.
    long revision = BoundedNumber.of(request.query(), "version", 0, Long.MAX_VALUE).orElse(0);
    ApiException.await(gate.upToDate(request));
    ActiveSwarm swarm = gate.activeSwarm();
    // A leader on an earlier release does not support the request.
    if (!swarm.view().current().supports(Feature.ONE_OFF_TASKS)) {
      throw new ApiException(409, Feature.ONE_OFF_TASKS.unsupportedRejection().message());
    }
    // restores() is set only if the command restores a slot's volumes from a backup.
    if (runRequest.restores() != null && !swarm.view().current().supports(Feature.VOLUME_BACKUPS)) {
      throw new ApiException(409, Feature.VOLUME_BACKUPS.unsupportedRejection().message());
    }
    RunLeaderRequests.Run run =
        RunLeaderRequests.Run.of(
            new TaskId(swarm.ids().next()), ErrorResponses.commandMeta(request));
    leaderRequests.create(run, request.variable("id"), revision, runRequest);
    RunSession session = awaitPlacement(new RunTask(swarm.view(), leaderRequests, run), runRequest);
    SessionKey key = new SessionKey(request.principal().subject(), run.task().value());
    return RunStream.response(
        client -> {
          sessions.put(key, session);
          try {
            session.serve(client);
          } finally {
            sessions.remove(key);
          }
        });
  }

  private RunSession awaitPlacement(RunTask task, RunRequest runRequest) {
    RunTask.pollUntil(
        PLACEMENT_TIMEOUT,
        () -> task.hasReached(TaskState.ASSIGNED) || (task.current().isPresent() && task.isOver()));
    Task current = task.current().orElse(null);
    NodeId node = current == null ? null : current.nodeId();
    if (current == null || node == null) {
      String reason =
          task.outcome().map(RunOutcome::error).orElse("the scheduler has not placed its task");
      task.remove();
      throw new ApiException(409, "cannot run the command: " + reason);
    }
    String host =
        task.view().node(node).map(it -> ObjectLookup.hostname(it.value())).orElse(node.value());
    return new RunSession(
        task,
        runRequest,
        new RunContainer(engines.of(node), engines.isLocal(node), current.name(task.id())),
        host);
  }

  private RunSession session(ApiRequest request) {
    String id = request.variable("id");
    RunSession session = sessions.get(new SessionKey(request.principal().subject(), id));
    if (session == null) {
      throw new ApiException(
          404, "run " + id + " not found (expected: an open one of this client at this manager)");
    }
    return session;
  }

  private ApiResponse writeInput(ApiRequest request) {
    session(request).writeInput(request.body(), request.query().flag("close"));
    return ApiResponse.empty(204);
  }

  private ApiResponse resize(ApiRequest request) {
    session(request).resize(consoleSize(request, "h"), consoleSize(request, "w"));
    return ApiResponse.empty(204);
  }

  private static long consoleSize(ApiRequest request, String name) {
    return BoundedNumber.of(request.query(), name, 0, RunRequest.MAX_CONSOLE_SIZE)
        .orElseThrow(
            () -> new ApiException(400, name + ": missing (expected: a number of characters)"));
  }

  private ApiResponse signal(ApiRequest request) {
    String signal = request.query().text("signal").replaceFirst("^SIG", "");
    if (!SIGNALS.contains(signal)) {
      throw new ApiException(
          400, "signal: " + signal + " (expected: " + String.join(", ", SIGNALS) + ")");
    }
    session(request).signal(signal);
    return ApiResponse.empty(204);
  }
}
