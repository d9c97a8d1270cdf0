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
   * The swarm was created.
   *
   * @param tlsInfo the root CA
   * @param caKey the encrypted key of the root CA
   * @param addressPools CIDRs from which subnets are allocated, null for Docker's default
   * @param format the storage format of the swarm's events; null means format 1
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
   * A user changed the spec, or, with a {@code branch}, the log has forked from its other copies,
   * as after a restore. A fork has no event type of its own, because older storage formats lack it
   * and must be restorable too.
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

  /** A root rotation began, or changed to another next root. */
  record RootRotationStarted(RootRotation rotation) implements ClusterEvent {}

  /** Every node has a certificate of the next root CA, which replaces the root and its tokens. */
  record RootRotationFinished() implements ClusterEvent {}

  /** The root CA stays, and any rotation is cancelled. No key if only an external CA has it. */
  record RootKept(@Nullable Sealed caKey) implements ClusterEvent {}

  /**
   * A join token that expires, and admits {@code uses} machines, was issued. Only its SHA-256 in
   * hex, the {@code fingerprint}, is stored.
   */
  record JoinPassIssued(String id, String role, String fingerprint, Instant expiresAt, long uses)
      implements ClusterEvent {}

  /** A node joined with the limited join token that has this id. */
  record JoinPassUsed(String id, NodeId node) implements ClusterEvent {}

  record JoinPassRevoked(String id) implements ClusterEvent {}

  /** Events of this storage format may follow, which older releases cannot read. */
  record UpgradeFinished(int format) implements ClusterEvent {}

  /** An operator chose the default settings of the release with this storage format. */
  record DefaultsAdopted(int format) implements ClusterEvent {}
}
