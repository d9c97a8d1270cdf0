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

/** Creates, joins and leaves swarms for this daemon. Thread-safe; never blocks. */
public interface SwarmLifecycle {
  /** Completes once the daemon has found out after its start whether it is in a swarm. */
  CompletionStage<?> membershipKnown();

  LocalNodeState state();

  /** The swarm, if this node is one of its managers and is {@link LocalNodeState#ACTIVE}. */
  Optional<ActiveSwarm> manager();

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
   * The storage format number of the release whose default behaviours this node's swarm uses; the
   * newest outside a swarm.
   */
  default int defaults() {
    return Default.NEWEST;
  }

  /** The status of this node, and the managers that it knows. */
  LocalNodeStatus localStatus();

  /** Whether the node is briefly closed in order to reopen with another role or address. */
  default boolean isReopening() {
    return false;
  }

  /** Lets a manager with a full disk write, for a request that may free space. Never fails. */
  default CompletionStage<Void> makeRoom() {
    return CompletableFuture.completedStage(null);
  }

  /** Why a join that is in progress has not succeeded yet. */
  default Optional<String> joinProblem() {
    return Optional.empty();
  }

  /** The id of this node; empty outside a swarm. */
  default Optional<NodeId> node() {
    return localStatus().node();
  }

  /**
   * Creates a swarm with this node as its manager; completes when it is ready for requests.
   *
   * @return the id of this node; fails with {@link ApiException} if the swarm cannot be created
   */
  CompletionStage<NodeId> init(SwarmInit request, Meta meta);

  /**
   * Makes this manager the only one of its swarm, keeping all data, even if the other managers
   * still exist.
   *
   * @return the id of this node; fails with {@link ApiException} if that is not possible
   */
  CompletionStage<NodeId> forceNewCluster(SwarmInit request, Meta meta);

  /**
   * Joins a swarm, with the role that the token is for; completes when this node is ready. Fails
   * with {@link ApiException}. If no manager responds for a while, the future fails, but the
   * attempt continues in the background.
   */
  CompletionStage<Void> join(SwarmJoin request, Meta meta);

  /**
   * Whether this node is in a swarm but has no valid certificate. {@link #join} then obtains a new
   * certificate, and the node keeps its identity.
   */
  default boolean mayRejoin() {
    return false;
  }

  /**
   * Changes this node's addresses; completes when it listens there. The managers are notified as
   * soon as one is reachable. Fails with {@link ApiException}, also if this host is a clone of a
   * node that is still running.
   */
  default CompletionStage<Void> move(NodeMove request, Meta meta) {
    return CompletableFuture.failedFuture(
        new ApiException(503, LocalNodeStatus.NOT_IN_SWARM_ERROR));
  }

  /** Unlocks a locked swarm; fails with {@link ApiException} if the key is wrong. */
  CompletionStage<Void> unlock(UnlockKey key);

  /**
   * Leaves the swarm, and stops and removes this node's tasks. If this is the last manager, the
   * swarm is deleted.
   *
   * @return completes when everything is removed; fails with {@link ApiException}
   */
  CompletionStage<Void> leave(boolean force, Meta meta);
}
