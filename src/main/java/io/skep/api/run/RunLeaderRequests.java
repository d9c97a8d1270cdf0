package io.skep.api.run;

import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.InternalRequest;
import io.skep.api.gate.ManagerGate;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Handler;
import io.skep.api.http.Router;
import io.skep.api.resource.ErrorResponses;
import io.skep.api.resource.ObjectLookup;
import io.skep.entity.access.ContainerEntered;
import io.skep.entity.task.TaskCommand.CreateTask;
import io.skep.entity.task.TaskCommand.SetDesiredState;
import io.skep.entity.task.TaskEvent.TaskCreated;
import io.skep.model.Approved;
import io.skep.model.Cause;
import io.skep.model.Decision;
import io.skep.model.Meta;
import io.skep.model.NodeId;
import io.skep.model.OneOffNames;
import io.skep.model.Principal;
import io.skep.model.TaskId;
import io.skep.model.spec.TaskState;
import io.skep.orchestrator.oneoff.Leases;
import io.skep.orchestrator.oneoff.OneOffs;
import io.skep.orchestrator.oneoff.RunRequest;
import io.skep.state.SwarmView;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The internal requests for a one-off task ({@code skep run}) that the client's manager sends to
 * the leader: create the task, set its desired state, renew the lease that shows the client is
 * connected. That manager chooses the task's ID, so that each request can be retried with a new
 * leader.
 */
public final class RunLeaderRequests {
  private static final String CREATE = InternalRequest.PATH_PREFIX + "run/create";
  private static final String SET_STATE = InternalRequest.PATH_PREFIX + "run/desire";
  private static final String RENEW = InternalRequest.PATH_PREFIX + "run/renew";

  /** The task, and the client request (with any second user's approval) that causes its events. */
  record Run(TaskId task, String principal, String cause, @Nullable Approved approved) {
    static Run of(TaskId task, Meta meta) {
      return new Run(task, meta.principal().toString(), meta.cause().value(), meta.approved());
    }

    Meta meta(ApiRequest request) {
      return new Meta(request.receivedAt(), request.principal(), new Cause(cause), approved);
    }
  }

  /** {@code revision} is the service revision that the client was authorized for; 0 for any. */
  private record Creation(Run run, String service, long revision, RunRequest request) {}

  private record Desire(Run run, TaskState state) {}

  private final ManagerGate gate;
  private final Supplier<Leases> leases;

  public RunLeaderRequests(ManagerGate gate, Supplier<Leases> leases) {
    this.gate = gate;
    this.leases = leases;
  }

  public void addTo(Router.Builder routes) {
    routes
        .post(CREATE, gate.onLeader(this::onCreate))
        .post(SET_STATE, gate.onLeader(this::onSetDesiredState))
        .post(RENEW, gate.onLeader(this::onRenew));
  }

  void create(Run run, String service, long revision, RunRequest request) {
    send(run, CREATE, new Creation(run, service, revision, request), this::onCreate);
  }

  void setDesiredState(Run run, TaskState state) {
    send(run, SET_STATE, new Desire(run, state), this::onSetDesiredState);
  }

  void renewLease(Run run) {
    send(run, RENEW, run, this::onRenew);
  }

  private void send(Run run, String path, Record body, Handler localHandler) {
    ApiException.await(
        InternalRequest.send(gate, Principal.parse(run.principal()), path, body, localHandler));
  }

  private CompletionStage<ApiResponse> onCreate(ApiRequest request) {
    Creation creation = InternalRequest.parseBody(request, Creation.class);
    return CompletableFuture.supplyAsync(
        () -> {
          ActiveSwarm swarm = gate.activeSwarm();
          // Serialized, so that concurrent runs cannot together exceed the limit on one-off tasks.
          synchronized (RunLeaderRequests.class) {
            if (swarm.view().current().task(creation.run().task()).isEmpty()) {
              write(
                  swarm,
                  creation,
                  decide(swarm.view().current(), creation),
                  creation.run().meta(request));
            }
          }
          return ApiResponse.empty(204);
        },
        Thread::startVirtualThread);
  }

  private static TaskCreated decide(SwarmView view, Creation creation) {
    var service = ObjectLookup.service(view, creation.service());
    if (creation.revision() != 0 && creation.revision() != service.value().revision()) {
      throw new ApiException(
          409, "service " + service.value().name() + " has just changed; try again");
    }
    RunRequest runRequest = creation.request();
    NodeId node =
        runRequest.node().isEmpty() ? null : ObjectLookup.node(view, runRequest.node()).id();
    return switch (OneOffs.create(view, service.id(), creation.run().task(), runRequest, node)) {
      case Decision.Accepted<TaskCreated>(var events) -> events.getFirst();
      case Decision.Refused<TaskCreated>(var why) -> throw new ApiException(409, why.message());
    };
  }

  /** Writes the audit record before creating the task, as for an exec. */
  private static void write(ActiveSwarm swarm, Creation creation, TaskCreated task, Meta meta) {
    TaskId id = creation.run().task();
    ContainerEntered entered =
        new ContainerEntered(
            "run",
            task.serviceName() + "." + task.slot() + "." + id,
            OneOffNames.realServiceId(task.serviceId()).value(), // the service that it was run from
            creation.request().cmd(),
            creation.request().details(),
            id.value(),
            null,
            meta.time(),
            null);
    ErrorResponses.requireDone(
        ApiException.await(swarm.commands().recordExec("run-" + id, entered, meta)));
    ErrorResponses.requireDone(
        ApiException.await(swarm.commands().task(id, new CreateTask(task), meta)));
  }

  private CompletionStage<ApiResponse> onSetDesiredState(ApiRequest request) {
    Desire desire = InternalRequest.parseBody(request, Desire.class);
    return gate.activeSwarm()
        .commands()
        .task(desire.run().task(), new SetDesiredState(desire.state()), desire.run().meta(request))
        .thenAccept(ErrorResponses::requireDone)
        .thenApply(done -> ApiResponse.empty(204));
  }

  private CompletionStage<ApiResponse> onRenew(ApiRequest request) {
    leases
        .get()
        .renew(
            gate.activeSwarm().view().current(),
            InternalRequest.parseBody(request, Run.class).task());
    return CompletableFuture.completedFuture(ApiResponse.empty(204));
  }
}
