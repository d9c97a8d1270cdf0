package io.skep.entity.cluster;

import io.skep.entity.cluster.ClusterEvent.JoinPassIssued;
import io.skep.model.NodeId;
import io.skep.model.Sealed;
import io.skep.model.spec.swarm.SwarmSpec;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** Commands to the cluster object. */
public sealed interface ClusterCommand {
  /** Creates the swarm. */
  record InitializeSwarm(ClusterEvent.SwarmInitialized swarm) implements ClusterCommand {}

  /**
   * Replaces the spec and, if given, tokens, the unlock key, and the root CA or its key.
   *
   * @param expectedRevision the {@link Cluster#revision} that the client has seen
   */
  record UpdateSwarm(
      SwarmSpec spec,
      long expectedRevision,
      @Nullable Sealed workerToken,
      @Nullable Sealed managerToken,
      @Nullable Sealed unlockKey,
      @Nullable RootChange root)
      implements ClusterCommand {}

  /**
   * Finishes a root rotation: the next root becomes the root.
   *
   * @param issuerPublicKey the key of the next root; the command has no effect if another rotation
   *     has begun meanwhile
   */
  record FinishRootRotation(String issuerPublicKey) implements ClusterCommand {}

  /** Records that the log has branched. */
  record StartBranch(Branch branch) implements ClusterCommand {}

  /** Adds a join pass, identified by the fingerprint of its token. */
  record IssueJoinPass(JoinPassIssued pass, Instant now) implements ClusterCommand {}

  /**
   * Admits a machine by its join token. If two machines compete for the last use, only one is
   * admitted.
   */
  record UseJoinPass(String fingerprint, NodeId node, Instant now) implements ClusterCommand {}

  /** Revokes a join pass. */
  record RevokeJoinPass(String id) implements ClusterCommand {}

  /** Raises the format of the swarm's events; it never falls. */
  record FinishUpgrade(int format) implements ClusterCommand {}

  /** Chooses the defaults of the release with this format. */
  record AdoptDefaults(int format) implements ClusterCommand {}
}
