package io.skep.api;

import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.LocalNodeState;
import io.skep.api.gate.LocalNodeStatus;
import io.skep.api.gate.SwarmInit;
import io.skep.api.gate.SwarmJoin;
import io.skep.api.gate.SwarmLifecycle;
import io.skep.api.http.ApiException;
import io.skep.ca.UnlockKey;
import io.skep.entity.node.ManagerStatus;
import io.skep.entity.node.NodeState;
import io.skep.entity.node.NodeStatus;
import io.skep.model.Meta;
import io.skep.model.NodeId;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A daemon of a {@link GoldenFleet}: outside of the swarm, a worker or a manager. */
final class GoldenMember implements SwarmLifecycle {
  private final GoldenFleet fleet;
  private final String hostname;
  private final String address;
  private volatile @Nullable NodeId node;
  private volatile @Nullable NodeId left;

  GoldenMember(GoldenFleet fleet, String hostname, String address) {
    this.fleet = fleet;
    this.hostname = hostname;
    this.address = address;
  }

  @Override
  public CompletionStage<?> membershipKnown() {
    return CompletableFuture.completedFuture(true);
  }

  @Override
  public LocalNodeState state() {
    return node == null ? LocalNodeState.INACTIVE : LocalNodeState.ACTIVE;
  }

  @Override
  public Optional<ActiveSwarm> activeSwarm() {
    NodeId self = node;
    return self == null || fleet.managerStatus(self).isEmpty()
        ? Optional.empty()
        : fleet.world().activeSwarm();
  }

  @Override
  public void addListener(Consumer<ActiveSwarm> newcomers) {
    fleet.world().addListener(newcomers);
  }

  @Override
  public void removeListener(Consumer<ActiveSwarm> newcomers) {
    fleet.world().removeListener(newcomers);
  }

  @Override
  public LocalNodeStatus localStatus() {
    NodeId self = node;
    return self == null
        ? LocalNodeStatus.NOT_IN_SWARM
        : new LocalNodeStatus(Optional.of(self), address, "", fleet.managers());
  }

  @Override
  public CompletionStage<NodeId> init(SwarmInit request, Meta meta) {
    return fleet
        .world()
        .init(request, meta)
        .thenApply(
            made -> {
              node = made;
              return made;
            });
  }

  @Override
  public CompletionStage<NodeId> forceNewCluster(SwarmInit request, Meta meta) {
    return CompletableFuture.failedFuture(new ApiException(500, "not replayed"));
  }

  @Override
  public CompletionStage<Void> join(SwarmJoin request, Meta meta) {
    node = fleet.join(hostname, address, request.token());
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public CompletionStage<Void> unlock(UnlockKey key) {
    return CompletableFuture.failedFuture(new ApiException(500, "not replayed"));
  }

  @Override
  public CompletionStage<Void> leave(boolean force, Meta meta) {
    NodeId self = node;
    if (self != null) {
      node = null;
      left = self;
      fleet.managerStatus(self).ifPresent(was -> fleet.set(self, gone(was)));
    }
    return CompletableFuture.completedFuture(null);
  }

  private static ManagerStatus gone(ManagerStatus was) {
    return new ManagerStatus(false, "unreachable", was.address());
  }

  /** Sets whether the managers can reach the node. */
  void answers(boolean up) {
    set(node, up ? NodeState.READY : NodeState.DOWN);
  }

  /** Marks a node that has left as down, which the managers notice after a while. */
  void missed() {
    set(left, NodeState.DOWN);
  }

  private void set(@Nullable NodeId id, NodeState state) {
    fleet.set(Objects.requireNonNull(id), new NodeStatus(state, null, address));
  }
}
