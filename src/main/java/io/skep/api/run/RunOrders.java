package io.skep.api.run;

import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.Gate;
import io.skep.api.gate.InternalRequest;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Handler;
import io.skep.api.http.Router;
import io.skep.api.resource.ErrorResponses;
import io.skep.api.resource.ObjectLookup;
import io.skep.entity.access.ContainerEntered;
import io.skep.entity.task.TaskCommand.CreateTask;
import io.skep.entity.task.TaskCommand.DesireTaskState;
import io.skep.entity.task.TaskEvent.TaskCreated;
import io.skep.model.Approved;
import io.skep.model.Cause;
import io.skep.model.Decision;
import io.skep.model.Meta;
import io.skep.model.NodeId;
import io.skep.model.OneOff;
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
 * What the manager of a client has the leader do for a one-off task. That manager chooses the
 * task's id, so each order can be sent again to the next leader.
 */
public final class RunOrders {
  private static final String CREATE = InternalRequest.PREFIX + "run/create";
  private static final String DESIRE = InternalRequest.PREFIX + "run/desire";
  private static final String RENEW = InternalRequest.PREFIX + "run/renew";

  /** The task, and the client's request, to which all its events lead back. */
  record Run(TaskId task, String principal, String cause, @Nullable Approved approved) {
    static Run of(TaskId task, Meta meta) {
      return new Run(task, meta.principal().toString(), meta.cause().value(), meta.approved());
    }

    Meta meta(ApiRequest order) {
      return new Meta(order.receivedAt(), order.principal(), new Cause(cause), approved);
    }
  }

  /** The revision is the one for which the client's rights were checked; 0 for any. */
  private record Creation(Run run, String service, long revision, RunRequest request) {}

  private record Desire(Run run, TaskState state) {}

  private final Gate gate;
  private final Supplier<Leases> leases;

  /** Creates it with the leases that this manager keeps while it leads. */
  public RunOrders(Gate gate, Supplier<Leases> leases) {
    this.gate = gate;
    this.leases = leases;
  }

  /** Adds the leader's routes to those for other managers. */
  public void addTo(Router.Builder routes) {
    routes
        .post(CREATE, gate.leading(this::onCreate))
        .post(DESIRE, gate.leading(this::onDesire))
        .post(RENEW, gate.leading(this::onRenew));
  }

  void create(Run run, String service, long revision, RunRequest request) {
    send(run, CREATE, new Creation(run, service, revision, request), this::onCreate);
  }

  void desire(Run run, TaskState state) {
    send(run, DESIRE, new Desire(run, state), this::onDesire);
  }

  void renew(Run run) {
    send(run, RENEW, run, this::onRenew);
  }

  private void send(Run run, String path, Record order, Handler here) {
    ApiException.await(
        InternalRequest.send(gate, Principal.parse(run.principal()), path, order, here));
  }

  private CompletionStage<ApiResponse> onCreate(ApiRequest request) {
    Creation order = InternalRequest.read(request, Creation.class);
    return CompletableFuture.supplyAsync(
        () -> {
          ActiveSwarm swarm = gate.manager();
          // One at a time on this manager, so that several cannot exceed the limit together.
          synchronized (RunOrders.class) {
            if (swarm.view().current().task(order.run().task()).isEmpty()) {
              write(swarm, order, decide(swarm.view().current(), order), order.run().meta(request));
            }
          }
          return ApiResponse.empty(204);
        },
        Thread::startVirtualThread);
  }

  private static TaskCreated decide(SwarmView view, Creation order) {
    var service = ObjectLookup.service(view, order.service());
    if (order.revision() != 0 && order.revision() != service.value().revision()) {
      throw new ApiException(
          409, "service " + service.value().name() + " has just changed; try again");
    }
    RunRequest asked = order.request();
    NodeId node = asked.node().isEmpty() ? null : ObjectLookup.node(view, asked.node()).id();
    return switch (OneOffs.create(view, service.id(), order.run().task(), asked, node)) {
      case Decision.Accepted<TaskCreated>(var events) -> events.getFirst();
      case Decision.Refused<TaskCreated>(var why) -> throw new ApiException(409, why.message());
    };
  }

  /** As for an exec, the record comes first. */
  private static void write(ActiveSwarm swarm, Creation order, TaskCreated task, Meta meta) {
    TaskId id = order.run().task();
    ContainerEntered entered =
        new ContainerEntered(
            "run",
            task.serviceName() + "." + task.slot() + "." + id,
            OneOff.owner(task.serviceId()).value(),
            order.request().cmd(),
            order.request().details(),
            id.value(),
            null,
            meta.time(),
            null);
    ErrorResponses.requireDone(
        ApiException.await(swarm.commands().exec("run-" + id, entered, meta)));
    ErrorResponses.requireDone(
        ApiException.await(swarm.commands().task(id, new CreateTask(task), meta)));
  }

  private CompletionStage<ApiResponse> onDesire(ApiRequest request) {
    Desire order = InternalRequest.read(request, Desire.class);
    return gate.manager()
        .commands()
        .task(order.run().task(), new DesireTaskState(order.state()), order.run().meta(request))
        .thenAccept(ErrorResponses::requireDone)
        .thenApply(done -> ApiResponse.empty(204));
  }

  private CompletionStage<ApiResponse> onRenew(ApiRequest request) {
    leases
        .get()
        .renew(gate.manager().view().current(), InternalRequest.read(request, Run.class).task());
    return CompletableFuture.completedFuture(ApiResponse.empty(204));
  }
}
