package io.skep.entity.cluster;

import io.skep.entity.cluster.ClusterEvent.JoinPassIssued;
import io.skep.model.NodeId;
import io.skep.model.Sealed;
import io.skep.model.spec.swarm.SwarmSpec;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** Commands to the cluster object, which holds the swarm's spec, CA and (encrypted) join tokens. */
public sealed interface ClusterCommand {
  record InitializeSwarm(ClusterEvent.SwarmInitialized swarm) implements ClusterCommand {}

  /**
   * Replaces the spec and, if given, the join tokens, the unlock key, and the root CA or its key.
   * Is refused unless {@link Cluster#revision} is the expected one. "Sealed" means encrypted.
   */
  record UpdateSwarm(
      SwarmSpec spec,
      long expectedRevision,
      @Nullable Sealed workerToken,
      @Nullable Sealed managerToken,
      @Nullable Sealed unlockKey,
      @Nullable RootChange root)
      implements ClusterCommand {}

  /** Makes the next root CA the root, unless a rotation to another key has begun meanwhile. */
  record FinishRootRotation(String issuerPublicKey) implements ClusterCommand {}

  /** Records that the event log may differ from copies, after a restore or a forced new cluster. */
  record StartBranch(Branch branch) implements ClusterCommand {}

  /** Adds a pass: a join token with limited lifetime and uses, identified by its fingerprint. */
  record IssueJoinPass(JoinPassIssued pass, Instant now) implements ClusterCommand {}

  /** Admits a node by a pass. Of two nodes that race for the last use, only one wins. */
  record UseJoinPass(String fingerprint, NodeId node, Instant now) implements ClusterCommand {}

  record RevokeJoinPass(String id) implements ClusterCommand {}

  /** Raises the storage format of the swarm's events; never lowers it. */
  record FinishUpgrade(int format) implements ClusterCommand {}

  /** Switches to the default settings of the release with this storage format. */
  record AdoptDefaults(int format) implements ClusterCommand {}
}
