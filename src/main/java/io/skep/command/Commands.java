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
 * Sends commands to entities. Each stage completes once this manager's view holds the events that
 * the command wrote, so that callers read their own writes. Stages never fail: an error is a {@link
 * CommandResult} too.
 */
public interface Commands {
  CompletionStage<CommandResult> cluster(ClusterCommand command, Meta meta);

  CompletionStage<CommandResult> node(NodeId id, NodeCommand command, Meta meta);

  /** Sends a command to a service. Refuses the creation if the name is in use. */
  CompletionStage<CommandResult> service(ServiceId id, ServiceCommand command, Meta meta);

  CompletionStage<CommandResult> task(TaskId id, TaskCommand command, Meta meta);

  /**
   * Sends a command to a secret. Refuses the creation if the name is in use, and the removal if a
   * service uses the secret.
   */
  CompletionStage<CommandResult> secret(SecretId id, PayloadCommand command, Meta meta);

  /**
   * Sends a command to a config. Refuses the creation if the name is in use, and the removal if a
   * service uses the config.
   */
  CompletionStage<CommandResult> config(ConfigId id, PayloadCommand command, Meta meta);

  /**
   * Sends a command to a network. Refuses the creation if the name is in use, and the removal if a
   * service uses the network.
   */
  CompletionStage<CommandResult> network(NetworkId id, NetworkCommand command, Meta meta);

  /** Sends a command to a cluster volume. Refuses the creation if the name is in use. */
  CompletionStage<CommandResult> volume(VolumeId id, VolumeCommand command, Meta meta);

  /**
   * Sends a command to a subscription. Refuses the creation if the name is in use.
   *
   * <p>An acknowledgement returns immediately and is stored later in a batch, unless it sets {@code
   * atOnce}.
   */
  CompletionStage<CommandResult> subscription(
      SubscriptionId id, SubscriptionCommand command, Meta meta);

  /**
   * Returns the highest index that a subscriber has acknowledged to this leader and that is not
   * stored yet; 0 if there is none.
   */
  long highestUnstoredAck(SubscriptionId id);

  /** Sends a command to a deployment. Refuses the start while the stack has an active one. */
  CompletionStage<CommandResult> deployment(DeploymentId id, DeploymentCommand command, Meta meta);

  /** Sends a command to a move of local volumes. Refuses the start if another move has a volume. */
  CompletionStage<CommandResult> move(MoveId id, MoveCommand command, Meta meta);

  /**
   * Sends a command to an API request that has an idempotency key.
   *
   * @param id a digest of the key
   */
  CompletionStage<CommandResult> request(String id, RequestCommand command, Meta meta);

  /**
   * Records that a command was refused.
   *
   * @param requestId the unique id of the refused command
   */
  CompletionStage<CommandResult> refusal(String requestId, CommandRefused refused, Meta meta);

  /**
   * Records an observation or a decision about local volumes.
   *
   * @param id a unique ID for the event
   */
  CompletionStage<CommandResult> data(String id, DataEvent event, Meta meta);

  /** Records that retention empties or archives the events up to a log index. */
  CompletionStage<CommandResult> history(HistoryEvent event, Meta meta);

  /** Changes the access policy. Refused while the swarm's storage format lacks the feature. */
  CompletionStage<CommandResult> access(AccessEvent change, Meta meta);

  /** Records an exec, attach, copy or kill on a container; refused like {@link #access}. */
  CompletionStage<CommandResult> exec(String id, ContainerEntered entered, Meta meta);
}
