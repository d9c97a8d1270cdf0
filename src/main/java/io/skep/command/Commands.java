package io.skep.command;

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
import java.util.concurrent.CompletionStage;

/**
 * Sends commands to event-sourced entities. Each stage completes once this manager's view (its copy
 * of the swarm's state) holds the events that the command wrote, so that callers read their own
 * writes. Stages never fail: an error is a {@link CommandResult} too.
 *
 * <p>The creation of a service, secret, config, network, cluster volume or subscription is refused
 * if the name is in use. {@link Meta} says when, by whom and why a command is sent.
 */
public interface Commands {
  CompletionStage<CommandResult> cluster(ClusterCommand command, Meta meta);

  CompletionStage<CommandResult> node(NodeId id, NodeCommand command, Meta meta);

  CompletionStage<CommandResult> service(ServiceId id, ServiceCommand command, Meta meta);

  CompletionStage<CommandResult> task(TaskId id, TaskCommand command, Meta meta);

  /** Refuses to remove a secret that a service uses. */
  CompletionStage<CommandResult> secret(SecretId id, PayloadCommand command, Meta meta);

  /** Refuses to remove a config that a service uses. */
  CompletionStage<CommandResult> config(ConfigId id, PayloadCommand command, Meta meta);

  /** Refuses to remove a network that a service uses. */
  CompletionStage<CommandResult> network(NetworkId id, NetworkCommand command, Meta meta);

  CompletionStage<CommandResult> volume(VolumeId id, VolumeCommand command, Meta meta);

  /**
   * Sends a command to a subscription to events. A subscriber's acknowledgement returns immediately
   * and is stored later in a batch, unless it sets {@code unbatched}.
   */
  CompletionStage<CommandResult> subscription(
      SubscriptionId id, SubscriptionCommand command, Meta meta);

  /** Returns the highest log index acknowledged to this leader but not yet stored, or 0. */
  long highestUnstoredAck(SubscriptionId id);

  /** Refuses to start a deployment while its stack has an active one. */
  CompletionStage<CommandResult> deployment(DeploymentId id, DeploymentCommand command, Meta meta);

  /** Refuses to start a move of local volumes between nodes if another move has one of them. */
  CompletionStage<CommandResult> move(MoveId id, MoveCommand command, Meta meta);

  /** Tracks an API request that has an idempotency key; {@code id} is a digest of the key. */
  CompletionStage<CommandResult> idempotentRequest(String id, RequestCommand command, Meta meta);

  /** Records that the command with this unique ID was refused. */
  CompletionStage<CommandResult> recordRefusal(String requestId, CommandRefused refused, Meta meta);

  /** Records an observation or a decision about local volumes, under a unique event ID. */
  CompletionStage<CommandResult> recordVolumeData(String id, DataEvent event, Meta meta);

  /** Records that the retention policy empties or archives the events up to a log index. */
  CompletionStage<CommandResult> recordRetention(HistoryEvent event, Meta meta);

  /** Changes the access policy. Refused while the swarm's storage format is too old for it. */
  CompletionStage<CommandResult> changeAccess(AccessEvent change, Meta meta);

  /** Records an exec, attach, copy or kill on a container; refused like {@link #changeAccess}. */
  CompletionStage<CommandResult> recordExec(String id, ContainerEntered entered, Meta meta);
}
