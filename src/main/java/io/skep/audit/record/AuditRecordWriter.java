package io.skep.audit.record;

import io.skep.audit.record.RecordDelivery.DeliveryException;
import io.skep.command.Commands;
import io.skep.entity.CommandResult;
import io.skep.entity.access.ContainerEntered;
import io.skep.entity.request.RequestServed;
import io.skep.entity.task.Task;
import io.skep.model.Cause;
import io.skep.model.Feature;
import io.skep.model.Meta;
import io.skep.model.NodeId;
import io.skep.model.OneOffNames;
import io.skep.model.Principal;
import io.skep.model.TaskId;
import io.skep.state.LiveView;
import io.skep.state.Versioned;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Writes the audit records of API requests, which nodes send to the leader, to the event log. A
 * node can only report about itself: its records get its ID, and cannot refer to the tasks of other
 * nodes. A one-off task ({@code skep run}) is recorded under the service it originates from.
 */
public record AuditRecordWriter(LiveView view, Commands commands, InstantSource clock) {
  /** Actions that stop or pause a container. {@code skep why} looks them up by task. */
  private static final Set<String> TASK_ACTIONS =
      Set.of("stop", "kill", "remove", "restart", "pause", "unpause");

  /** Writes the records not yet in the log, in order; may fail with {@link DeliveryException}. */
  public CompletionStage<Void> accept(
      NodeId node, boolean isFromLeader, List<RequestRecord> records) {
    if (!view.current().supports(Feature.REQUEST_RECORDS)) {
      return CompletableFuture.failedFuture(awaitingUpgrade());
    }
    CompletionStage<Void> written = CompletableFuture.completedFuture(null);
    for (RequestRecord record : records) {
      written = written.thenCompose(before -> write(node, isFromLeader, record));
    }
    return written;
  }

  /** The failure to report while the swarm's storage format is too old for request records. */
  public static DeliveryException awaitingUpgrade() {
    return new DeliveryException("they wait for 'skep upgrade finish'", true);
  }

  /** Returns the persistence entity that stores all {@link #TASK_ACTIONS} on a task; else empty. */
  public static Optional<String> sharedEntityId(String action, String task) {
    return TASK_ACTIONS.contains(action) && !task.isEmpty()
        ? Optional.of(RequestServed.entityIdOf(task))
        : Optional.empty();
  }

  private CompletionStage<Void> write(NodeId node, boolean isFromLeader, RequestRecord record) {
    RequestServed served = sanitize(node, record.served());
    String requestId = record.id().replaceAll("[^a-z0-9]", "");
    String entity =
        sharedEntityId(served.action(), served.task()).orElse(requestId + "-" + node.value());
    Principal client = record.principal();
    Meta meta =
        new Meta(
            clock.instant(),
            !client.isClient()
                ? Principal.node(node)
                : isFromLeader ? client : client.viaManager(node), // adds "@node" to the name
            Cause.command(requestId, record.request()),
            isManager(node) ? record.approved() : null); // a second person's approval
    List<String> command = record.command(); // run in a container, as by exec; else null
    CompletionStage<CommandResult> result =
        command == null
            ? commands.idempotentRequest(entity, served, meta)
            : commands
                .recordExec(entity, toContainerEntered(served, command), meta)
                .thenCompose(
                    // If the record is refused, as when it exceeds the entry size limit, write it
                    // without the command, so that it does not block later records.
                    first ->
                        first instanceof CommandResult.Refused
                            ? commands.idempotentRequest(entity, served, meta)
                            : CompletableFuture.completedFuture(first));
    return result.thenAccept(
        outcome -> {
          if (!(outcome instanceof CommandResult.Done)) {
            throw new DeliveryException("the leader could not write them: " + outcome, false);
          }
        });
  }

  private boolean isManager(NodeId node) {
    return view.current().node(node).filter(it -> it.value().managerStatus() != null).isPresent();
  }

  private static ContainerEntered toContainerEntered(RequestServed served, List<String> command) {
    return new ContainerEntered(
        served.action(),
        served.name(),
        served.service(),
        command,
        served.details(),
        served.task(),
        served.node(),
        served.at(),
        served.status());
  }

  /**
   * Fills in the node, and clears the task and service if the task is malformed or on another node,
   * because the task ID comes from container labels, which anybody can copy.
   */
  private RequestServed sanitize(NodeId node, RequestServed served) {
    boolean wellFormed = served.task().matches("[a-z0-9]{1,64}");
    Task task =
        wellFormed
            ? view.current().task(new TaskId(served.task())).map(Versioned::value).orElse(null)
            : null;
    boolean foreign =
        task == null ? !wellFormed && !served.task().isEmpty() : !node.equals(task.nodeId());
    return new RequestServed(
        served.action(),
        served.kind(),
        served.name(),
        served.id(),
        foreign ? "" : served.task(),
        foreign
            ? ""
            : task == null ? served.service() : OneOffNames.realServiceId(task.serviceId()).value(),
        foreign
            ? ""
            : task == null ? served.serviceName() : OneOffNames.realServiceName(task.serviceName()),
        served.details(),
        node.value(),
        served.at(),
        served.status(),
        served.repeated());
  }
}
