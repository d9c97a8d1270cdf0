package io.skep.leader;

import io.skep.command.Commands;
import io.skep.entity.CommandResult;
import io.skep.entity.access.AccessEvent;
import io.skep.entity.access.ContainerEntered;
import io.skep.entity.cluster.ClusterCommand;
import io.skep.entity.data.DataEvent;
import io.skep.entity.deployment.DeploymentCommand;
import io.skep.entity.move.MoveCommand;
import io.skep.entity.network.NetworkCommand;
import io.skep.entity.node.NodeCommand;
import io.skep.entity.payload.PayloadCommand;
import io.skep.entity.refusal.CommandRefused;
import io.skep.entity.request.RequestCommand;
import io.skep.entity.retention.HistoryEvent;
import io.skep.entity.service.ServiceCommand;
import io.skep.entity.subscription.SubscriptionCommand;
import io.skep.entity.task.TaskCommand;
import io.skep.entity.volume.VolumeCommand;
import io.skep.model.ConfigId;
import io.skep.model.DeploymentId;
import io.skep.model.Meta;
import io.skep.model.MoveId;
import io.skep.model.NetworkId;
import io.skep.model.NodeId;
import io.skep.model.SecretId;
import io.skep.model.ServiceId;
import io.skep.model.SubscriptionId;
import io.skep.model.TaskId;
import io.skep.model.VolumeId;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Passes commands to this node's event-sourced entities while it is the leader. Otherwise, commands
 * fail as unavailable. A "move" transfers local volumes between nodes.
 */
public final class LeaderCommands implements Commands {
  /** Docker Swarm's message when there is no leader. */
  private static final CommandResult NO_LEADER =
      new CommandResult.Unavailable(
          "The swarm does not have a leader. It's possible that too few managers are online. Make"
              + " sure more than half of the managers are online.");

  private final CompletableFuture<Void> firstLeadership = new CompletableFuture<>();
  private volatile @Nullable Commands target;

  /** Sets the target of the commands; null when this node is not the leader. */
  public void setTarget(@Nullable Commands next) {
    target = next;
    if (next != null) {
      firstLeadership.complete(null);
    }
  }

  public boolean acceptsCommands() {
    return target != null;
  }

  public CompletionStage<Void> firstLeadership() {
    return firstLeadership.minimalCompletionStage();
  }

  private CompletionStage<CommandResult> dispatch(
      Function<Commands, CompletionStage<CommandResult>> call) {
    Commands current = target;
    return current == null ? CompletableFuture.completedFuture(NO_LEADER) : call.apply(current);
  }

  @Override
  public CompletionStage<CommandResult> cluster(ClusterCommand command, Meta meta) {
    return dispatch(commands -> commands.cluster(command, meta));
  }

  @Override
  public CompletionStage<CommandResult> node(NodeId id, NodeCommand command, Meta meta) {
    return dispatch(commands -> commands.node(id, command, meta));
  }

  @Override
  public CompletionStage<CommandResult> service(ServiceId id, ServiceCommand command, Meta meta) {
    return dispatch(commands -> commands.service(id, command, meta));
  }

  @Override
  public CompletionStage<CommandResult> task(TaskId id, TaskCommand command, Meta meta) {
    return dispatch(commands -> commands.task(id, command, meta));
  }

  @Override
  public CompletionStage<CommandResult> secret(SecretId id, PayloadCommand command, Meta meta) {
    return dispatch(commands -> commands.secret(id, command, meta));
  }

  @Override
  public CompletionStage<CommandResult> config(ConfigId id, PayloadCommand command, Meta meta) {
    return dispatch(commands -> commands.config(id, command, meta));
  }

  @Override
  public CompletionStage<CommandResult> network(NetworkId id, NetworkCommand command, Meta meta) {
    return dispatch(commands -> commands.network(id, command, meta));
  }

  @Override
  public CompletionStage<CommandResult> volume(VolumeId id, VolumeCommand command, Meta meta) {
    return dispatch(commands -> commands.volume(id, command, meta));
  }

  @Override
  public CompletionStage<CommandResult> subscription(
      SubscriptionId id, SubscriptionCommand command, Meta meta) {
    return dispatch(commands -> commands.subscription(id, command, meta));
  }

  @Override
  public CompletionStage<CommandResult> move(MoveId id, MoveCommand command, Meta meta) {
    return dispatch(commands -> commands.move(id, command, meta));
  }

  @Override
  public CompletionStage<CommandResult> deployment(
      DeploymentId id, DeploymentCommand command, Meta meta) {
    return dispatch(commands -> commands.deployment(id, command, meta));
  }

  /** The highest log index that an event subscriber has acknowledged, if not stored yet; or 0. */
  @Override
  public long highestUnstoredAck(SubscriptionId id) {
    Commands current = target;
    return current == null ? 0 : current.highestUnstoredAck(id);
  }

  @Override
  public CompletionStage<CommandResult> idempotentRequest(
      String id, RequestCommand command, Meta meta) {
    return dispatch(commands -> commands.idempotentRequest(id, command, meta));
  }

  @Override
  public CompletionStage<CommandResult> recordRefusal(
      String requestId, CommandRefused refused, Meta meta) {
    return dispatch(commands -> commands.recordRefusal(requestId, refused, meta));
  }

  @Override
  public CompletionStage<CommandResult> recordRetention(HistoryEvent event, Meta meta) {
    return dispatch(commands -> commands.recordRetention(event, meta));
  }

  @Override
  public CompletionStage<CommandResult> changeAccess(AccessEvent change, Meta meta) {
    return dispatch(commands -> commands.changeAccess(change, meta));
  }

  @Override
  public CompletionStage<CommandResult> recordExec(String id, ContainerEntered entered, Meta meta) {
    return dispatch(commands -> commands.recordExec(id, entered, meta));
  }

  @Override
  public CompletionStage<CommandResult> recordVolumeData(String id, DataEvent event, Meta meta) {
    return dispatch(commands -> commands.recordVolumeData(id, event, meta));
  }
}
