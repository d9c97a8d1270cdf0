package io.skep.entity.cluster;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.skep.model.ClusterId;
import io.skep.model.Immutable;
import io.skep.model.NodeId;
import io.skep.model.Release;
import io.skep.model.Sealed;
import io.skep.model.spec.node.TlsInfo;
import io.skep.model.spec.swarm.SwarmSpec;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Events of the cluster object. A {@link Sealed} value is an encrypted secret. */
public sealed interface ClusterEvent {
  /**
   * The swarm was created, with the root CA in {@code tlsInfo}. Subnets come from the CIDRs in
   * {@code addressPools} (null for Docker's default). {@code format} is the version of the storage
   * format of the swarm's events; null means version 1.
   */
  record SwarmInitialized(
      ClusterId id,
      SwarmSpec spec,
      TlsInfo tlsInfo,
      Sealed caKey,
      Sealed workerToken,
      Sealed managerToken,
      @Nullable List<String> addressPools,
      long subnetSize,
      long dataPathPort,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Integer format)
      implements ClusterEvent {
    public SwarmInitialized(
        ClusterId id,
        SwarmSpec spec,
        TlsInfo tlsInfo,
        Sealed caKey,
        Sealed workerToken,
        Sealed managerToken,
        @Nullable List<String> addressPools,
        long subnetSize,
        long dataPathPort) {
      this(
          id,
          spec,
          tlsInfo,
          caKey,
          workerToken,
          managerToken,
          addressPools,
          subnetSize,
          dataPathPort,
          Release.CURRENT.format());
    }

    public SwarmInitialized {
      addressPools = Immutable.list(addressPools);
    }
  }

  /**
   * A user changed the spec. Or, if {@code branch} is set, this event log has forked from its other
   * copies, as after a restore. A fork has no event type of its own, because older storage formats
   * lack such a type and must be restorable too.
   */
  record SwarmUpdated(
      SwarmSpec spec, @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Branch branch)
      implements ClusterEvent {
    public SwarmUpdated(SwarmSpec spec) {
      this(spec, null);
    }
  }

  /** Join tokens were replaced; null for one that stays valid. */
  record JoinTokensRotated(@Nullable Sealed workerToken, @Nullable Sealed managerToken)
      implements ClusterEvent {}

  /** The unlock key was changed; null if autolock is off. */
  record UnlockKeyChanged(@Nullable Sealed unlockKey) implements ClusterEvent {}

  /** A rotation of the root CA began, or switched to a different new root CA. */
  record RootRotationStarted(RootRotation rotation) implements ClusterEvent {}

  /** Every node has a certificate of the new root CA, so it and its join tokens replace the old. */
  record RootRotationFinished() implements ClusterEvent {}

  /** The root CA stays, and any rotation is cancelled. No key if only an external CA has it. */
  record RootKept(@Nullable Sealed caKey) implements ClusterEvent {}

  /**
   * A join pass was issued: a join token that expires, and admits {@code uses} machines. Only its
   * SHA-256 in hex, the {@code fingerprint}, is stored.
   */
  record JoinPassIssued(String id, String role, String fingerprint, Instant expiresAt, long uses)
      implements ClusterEvent {}

  record JoinPassUsed(String id, NodeId node) implements ClusterEvent {}

  record JoinPassRevoked(String id) implements ClusterEvent {}

  /** Events of this storage format may follow, which older releases cannot read. */
  record UpgradeFinished(int format) implements ClusterEvent {}

  /** An operator switched the swarm to the default settings of the release with this format. */
  record DefaultsAdopted(int format) implements ClusterEvent {}
}
