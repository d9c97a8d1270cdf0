package io.skep.api.gate;

import io.skep.api.http.ApiException;
import io.skep.ca.UnlockKey;
import io.skep.model.Default;
import io.skep.model.Meta;
import io.skep.model.NodeId;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * Creates, joins and leaves swarms for this daemon. Thread-safe; never blocks. Operations fail with
 * {@link ApiException}. Their {@link Meta} says who requested them, and when.
 */
public interface SwarmLifecycle {
  /** Completes once the daemon has found out after its start whether it is in a swarm. */
  CompletionStage<?> membershipKnown();

  LocalNodeState state();

  /** The swarm, if this node is one of its managers and is {@link LocalNodeState#ACTIVE}. */
  Optional<ActiveSwarm> activeSwarm();

  /**
   * Registers a listener for each swarm that this daemon starts to manage. It may also be called
   * for the current one. It is called on a thread that may block.
   */
  void addListener(Consumer<ActiveSwarm> listener);

  void removeListener(Consumer<ActiveSwarm> listener);

  /** Connects containers to the swarm's networks; empty outside a swarm. */
  default Optional<ContainerAttachments> attachments() {
    return Optional.empty();
  }

  /**
   * Identifies, by its storage format number, the Skep release whose default behaviours this node's
   * swarm uses. An upgrade does not change them until the swarm adopts the new ones.
   */
  default int defaultsVersion() {
    return Default.NEWEST;
  }

  LocalNodeStatus localStatus();

  /** Whether the node is briefly closed in order to reopen with another role or address. */
  default boolean isRestarting() {
    return false;
  }

  /** Lets a manager with a full disk write, for a request that may free space. Never fails. */
  default CompletionStage<Void> releaseDiskReserve() {
    return CompletableFuture.completedStage(null);
  }

  /** Why a join that is in progress has not succeeded yet. */
  default Optional<String> joinProblem() {
    return Optional.empty();
  }

  default Optional<NodeId> localNodeId() {
    return localStatus().node();
  }

  /** Creates a swarm; completes with this manager's ID when it is ready. */
  CompletionStage<NodeId> init(SwarmInit request, Meta meta);

  /** Like {@link #init}, but keeps all data and drops the other managers, even if they exist. */
  CompletionStage<NodeId> forceNewCluster(SwarmInit request, Meta meta);

  /**
   * Joins a swarm, with the role that the token is for; completes when this node is ready. If no
   * manager responds for a while, the future fails, but the attempt continues in the background.
   */
  CompletionStage<Void> join(SwarmJoin request, Meta meta);

  /** Whether this member lacks a valid certificate; {@link #join} renews it and keeps the ID. */
  default boolean mayRejoin() {
    return false;
  }

  /**
   * Changes this node's addresses; completes when it listens there. The managers are notified as
   * soon as one is reachable. Fails if this host is a clone of a node that is still running.
   */
  default CompletionStage<Void> changeAddresses(AddressChange request, Meta meta) {
    return CompletableFuture.failedFuture(
        new ApiException(503, LocalNodeStatus.NOT_IN_SWARM_ERROR));
  }

  CompletionStage<Void> unlock(UnlockKey key);

  /** Completes when this node's tasks are removed. If the last manager leaves, the swarm ends. */
  CompletionStage<Void> leave(boolean force, Meta meta);
}
