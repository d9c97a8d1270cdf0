package io.skep.entity.cluster;

import io.skep.entity.Decider;
import io.skep.entity.cluster.ClusterCommand.FinishRootRotation;
import io.skep.entity.cluster.ClusterCommand.FinishUpgrade;
import io.skep.entity.cluster.ClusterCommand.InitializeSwarm;
import io.skep.entity.cluster.ClusterCommand.IssueJoinPass;
import io.skep.entity.cluster.ClusterCommand.RevokeJoinPass;
import io.skep.entity.cluster.ClusterCommand.StartBranch;
import io.skep.entity.cluster.ClusterCommand.UpdateSwarm;
import io.skep.entity.cluster.ClusterCommand.UseJoinPass;
import io.skep.entity.cluster.ClusterEvent.JoinPassIssued;
import io.skep.entity.cluster.ClusterEvent.JoinPassRevoked;
import io.skep.entity.cluster.ClusterEvent.JoinPassUsed;
import io.skep.entity.cluster.ClusterEvent.JoinTokensRotated;
import io.skep.entity.cluster.ClusterEvent.RootKept;
import io.skep.entity.cluster.ClusterEvent.RootRotationFinished;
import io.skep.entity.cluster.ClusterEvent.RootRotationStarted;
import io.skep.entity.cluster.ClusterEvent.SwarmInitialized;
import io.skep.entity.cluster.ClusterEvent.SwarmUpdated;
import io.skep.entity.cluster.ClusterEvent.UnlockKeyChanged;
import io.skep.entity.cluster.ClusterEvent.UpgradeFinished;
import io.skep.entity.cluster.ClusterRejection.NoSwarm;
import io.skep.model.Decision;
import io.skep.model.Meta;
import io.skep.model.ObjectRejection.OutOfSequence;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Turns commands into events for the cluster object: spec, join tokens, root CA and storage format.
 * A join pass is a join token with a limited lifetime and number of uses. A branch marks where
 * copies of the event log may diverge, after a restore or {@code --force-new-cluster}.
 */
public final class ClusterDecider implements Decider<ClusterCommand, ClusterEvent, Cluster> {
  @Override
  public Decision<ClusterEvent> decide(@Nullable Cluster state, ClusterCommand command) {
    if (command instanceof InitializeSwarm init) {
      return state == null ? Decision.accept(init.swarm()) : Decision.noChange();
    }
    return state == null ? Decision.refuse(new NoSwarm()) : decideFor(state, command);
  }

  private static Decision<ClusterEvent> decideFor(Cluster state, ClusterCommand command) {
    return switch (command) {
      case InitializeSwarm again -> Decision.noChange();
      case UpdateSwarm update -> update(state, update);
      case FinishRootRotation finish -> finishRotation(state, finish);
      case StartBranch(Branch branch) ->
          state.branches().contains(branch)
              ? Decision.noChange()
              : Decision.accept(new SwarmUpdated(state.spec(), branch));
      case IssueJoinPass issue -> JoinPasses.issue(state, issue);
      case UseJoinPass use -> JoinPasses.use(state, use);
      case RevokeJoinPass revoke -> JoinPasses.revoke(state, revoke);
      case ClusterCommand.AdoptDefaults(int format) -> // a release, by its storage format
          Decision.accept(new ClusterEvent.DefaultsAdopted(format));
      case FinishUpgrade(int format) ->
          format > state.format()
              ? Decision.accept(new UpgradeFinished(format))
              : Decision.noChange();
    };
  }

  private static Decision<ClusterEvent> finishRotation(Cluster state, FinishRootRotation command) {
    RootRotation rotation = state.rotation();
    return rotation != null
            && command.issuerPublicKey().equals(rotation.tlsInfo().certIssuerPublicKey())
        ? Decision.accept(new RootRotationFinished())
        : Decision.noChange();
  }

  private static Decision<ClusterEvent> update(Cluster state, UpdateSwarm command) {
    if (command.expectedRevision() != state.revision()) {
      return Decision.refuse(new OutOfSequence());
    }
    List<ClusterEvent> events = new ArrayList<>();
    events.add(new SwarmUpdated(command.spec()));
    if (command.workerToken() != null || command.managerToken() != null) {
      events.add(new JoinTokensRotated(command.workerToken(), command.managerToken()));
    }
    if (command.unlockKey() != null) {
      events.add(new UnlockKeyChanged(command.unlockKey()));
    }
    switch (command.root()) {
      case null -> {}
      case RootChange.Rotate next -> events.add(new RootRotationStarted(next.rotation()));
      case RootChange.Keep keep -> events.add(new RootKept(keep.caKey())); // keeps the root CA
    }
    return new Decision.Accepted<>(events);
  }

  @Override
  public Cluster apply(@Nullable Cluster state, ClusterEvent event, Meta meta) {
    if (state == null) {
      if (!(event instanceof SwarmInitialized first)) {
        throw new IllegalStateException("swarm: starts with " + event);
      }
      return Cluster.initialized(first, meta.time());
    }
    return switch (event) {
      case SwarmInitialized again -> state;
      case SwarmUpdated e -> state.withSpec(e.spec(), meta.time()).withBranch(e.branch());
      case JoinTokensRotated e ->
          state.withJoinTokens(e.workerToken(), e.managerToken(), meta.time());
      case UnlockKeyChanged e -> state.withUnlockKey(e.unlockKey(), meta.time());
      case RootRotationStarted e -> state.startRotation(e.rotation(), meta.time());
      case RootRotationFinished finished -> state.finishRotation(meta.time());
      case RootKept e -> state.keepRoot(e.caKey(), meta.time());
      case JoinPassIssued e -> state.withPass(JoinPasses.fromEvent(e, meta.time()), meta.time());
      case JoinPassUsed e -> state.withPassUsed(e.id(), e.node());
      case JoinPassRevoked e -> state.withoutPass(e.id());
      case ClusterEvent.DefaultsAdopted e -> state.withDefaults(e.format());
      case UpgradeFinished e -> state.upgradedTo(e.format());
    };
  }
}
