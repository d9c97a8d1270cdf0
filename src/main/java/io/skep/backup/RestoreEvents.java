package io.skep.backup;

import io.skep.ca.JoinToken;
import io.skep.ca.RootCa;
import io.skep.ca.SecretCipher;
import io.skep.ca.UnlockKey;
import io.skep.entity.cluster.Branch;
import io.skep.entity.cluster.Cluster;
import io.skep.entity.cluster.ClusterCommand.FinishRootRotation;
import io.skep.entity.cluster.ClusterCommand.StartBranch;
import io.skep.entity.cluster.ClusterCommand.UpdateSwarm;
import io.skep.entity.cluster.ClusterDecider;
import io.skep.entity.cluster.RootChange;
import io.skep.entity.cluster.RootRotation;
import io.skep.entity.deployment.DeploymentCommand.CancelDeployment;
import io.skep.entity.deployment.DeploymentDecider;
import io.skep.entity.move.MoveCommand;
import io.skep.entity.move.MoveDecider;
import io.skep.entity.node.ManagerStatus;
import io.skep.entity.node.Node;
import io.skep.entity.node.NodeCommand.JoinNode;
import io.skep.entity.node.NodeCommand.SetManagerStatus;
import io.skep.entity.node.NodeCommand.SetNodeStatus;
import io.skep.entity.node.NodeCommand.UpdateNode;
import io.skep.entity.node.NodeDecider;
import io.skep.entity.node.NodeState;
import io.skep.entity.node.NodeStatus;
import io.skep.entity.subscription.Subscription;
import io.skep.entity.subscription.SubscriptionCommand.StopDelivery;
import io.skep.entity.subscription.SubscriptionDecider;
import io.skep.entity.volume.Volume;
import io.skep.entity.volume.VolumeCommand;
import io.skep.entity.volume.VolumeDecider;
import io.skep.model.DeploymentId;
import io.skep.model.EntityKind;
import io.skep.model.IdSource;
import io.skep.model.NodeId;
import io.skep.model.VolumeId;
import io.skep.model.spec.node.NodeRole;
import io.skep.model.spec.node.NodeSpec;
import io.skep.model.spec.node.Reachability;
import io.skep.node.SwarmState;
import io.skep.state.Deployments;
import io.skep.state.Volumes;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Builds the events that a restore appends to the old swarm's history. The first starts a new
 * branch of the log, because the old swarm may have written other events at the same indexes.
 *
 * <p>With {@code takeOver}, the restored swarm replaces a lost one and keeps its workers.
 */
final class RestoreEvents {
  private static final String SWARM = EntityKind.SWARM.persistenceId("swarm");

  private final SecureRandom random = new SecureRandom();
  private final ClusterDecider decider = new ClusterDecider();
  private final PastSwarm past;
  private final OfflineCommands commands;
  private final boolean takeOver;
  private final Cluster cluster;

  RestoreEvents(PastSwarm past, OfflineCommands commands, boolean takeOver) {
    this.past = past;
    this.commands = commands;
    this.takeOver = takeOver;
    // Unless it is taken over, the old swarm may still be running.
    Branch branch = new Branch(new IdSource(random).next(), past.lastEvent().index(), !takeOver);
    this.cluster =
        Objects.requireNonNull(
            commands.execute(SWARM, decider, past.cluster(), new StartBranch(branch)));
  }

  /** Stops all webhooks, whose receivers belong to the old swarm, and returns their names. */
  List<String> stopWebhooks() {
    List<String> names = new ArrayList<>();
    past.view()
        .shared()
        .subscriptions()
        .forEach(
            (id, entry) -> {
              Subscription subscription = entry.value();
              if (subscription.spec().webhook() != null) {
                commands.execute(
                    EntityKind.SUBSCRIPTION.persistenceId(id.value()),
                    new SubscriptionDecider(id.value()),
                    subscription,
                    new StopDelivery("the swarm was restored without --take-over"));
                names.add(subscription.name());
              }
            });
    return names.stream().sorted().toList();
  }

  /** Cancels running deployments without a rollback, so that the swarm stays as restored. */
  void cancelDeployments() {
    Deployments all = past.view().shared().deployments();
    for (DeploymentId id : new TreeSet<>(all.underWay().keySet())) {
      commands.execute(
          EntityKind.DEPLOYMENT.persistenceId(id.value()),
          new DeploymentDecider(id.value()),
          all.get(id).orElseThrow(),
          new CancelDeployment("the swarm was restored", false));
    }
  }

  /** Marks the moves (of volume data between nodes) that were in progress as failed. */
  void failVolumeMoves() {
    new TreeMap<>(past.view().shared().moves().underWay())
        .forEach(
            (id, move) ->
                commands.execute(
                    EntityKind.MOVE.persistenceId(id.value()),
                    new MoveDecider(id.value()),
                    move.value(),
                    new MoveCommand.FailAfterRestore()));
  }

  /**
   * Blocks all calls to the drivers of cluster volumes, because the drivers' state is newer than
   * the backup, and the old swarm may still use the volumes.
   */
  void suspendVolumes() {
    Volumes volumes = past.view().shared().volumes();
    for (VolumeId id : new TreeSet<>(volumes.all().keySet())) {
      String persistenceId = EntityKind.VOLUME.persistenceId(id.value());
      VolumeDecider volumeDecider = new VolumeDecider(id.value());
      Volume volume =
          Objects.requireNonNull(
              commands.execute(
                  persistenceId,
                  volumeDecider,
                  volumes.get(id).orElseThrow(),
                  new VolumeCommand.SuspendVolume()));
      commands.execute(
          persistenceId,
          volumeDecider,
          volume,
          new VolumeCommand.DetachFromHosts(Volumes.possiblyAttachedHosts(past.view(), volume)));
    }
  }

  /** Gives the swarm a new root CA and join tokens; without the old keys, turns autolock off. */
  void replaceCa(SecretCipher cipher, RootCa ca, boolean hasOldKeys) {
    // The new root need not be cross-signed, because no node has to switch from the old root.
    RootRotation root =
        new RootRotation(
            ca.tlsInfo(),
            cipher.encrypt(ca.key()),
            ca.certificate(),
            cipher.encrypt(JoinToken.create(ca.certificate(), random)),
            cipher.encrypt(JoinToken.create(ca.certificate(), random)));
    Cluster rotating =
        commands.execute(
            SWARM,
            decider,
            cluster,
            new UpdateSwarm(
                hasOldKeys ? cluster.spec() : cluster.spec().withoutAutoLock(),
                cluster.revision(),
                null,
                null,
                hasOldKeys ? null : cipher.encrypt(UnlockKey.create(random).text()),
                new RootChange.Rotate(root)));
    commands.execute(
        SWARM,
        decider,
        rotating,
        new FinishRootRotation(Objects.requireNonNull(ca.tlsInfo().certIssuerPublicKey())));
  }

  /** Adds the new manager, and marks the nodes that will not connect to it as down. */
  void replaceNodes(SwarmState state, boolean drain) {
    past.view()
        .nodes()
        .forEach(
            (id, node) -> {
              if (!takeOver || NodeRole.MANAGER.is(node.value().spec().role())) {
                markDownAndDemote(id, node.value());
              }
            });
    commands.execute(
        EntityKind.NODE.persistenceId(state.nodeId().value()),
        new NodeDecider(state.nodeId().value()),
        null,
        new JoinNode(
            new NodeSpec(null, Map.of(), NodeRole.MANAGER.toString(), drain ? "drain" : "active"),
            null,
            new NodeStatus(NodeState.UNKNOWN, null, state.advertiseAddress()),
            new ManagerStatus(true, Reachability.REACHABLE, state.controlAddress())));
  }

  private void markDownAndDemote(NodeId id, Node node) {
    String persistenceId = EntityKind.NODE.persistenceId(id.value());
    NodeDecider nodeDecider = new NodeDecider(id.value());
    NodeStatus down =
        new NodeStatus(NodeState.DOWN, NodeStatus.OMITTED_BY_RESTORE, node.status().address());
    Node updated = commands.execute(persistenceId, nodeDecider, node, new SetNodeStatus(down));
    if (NodeRole.MANAGER.is(node.spec().role())) {
      updated = commands.execute(persistenceId, nodeDecider, updated, new SetManagerStatus(null));
      commands.execute(
          persistenceId,
          nodeDecider,
          updated,
          new UpdateNode(node.spec().withRole(NodeRole.WORKER), node.revision()));
    }
  }
}
