package io.skep.daemon.rehearsal;

import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.LocalNodeState;
import io.skep.api.gate.LocalNodeStatus;
import io.skep.api.gate.SwarmInit;
import io.skep.api.gate.SwarmJoin;
import io.skep.api.gate.SwarmLifecycle;
import io.skep.ca.UnlockKey;
import io.skep.model.Meta;
import io.skep.model.NodeId;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** The swarm of a {@link LeaderWarmup}. It cannot be joined or left. */
record WarmupSwarm(ActiveSwarm active) implements SwarmLifecycle {
  @Override
  public CompletionStage<?> settled() {
    return CompletableFuture.completedFuture(true);
  }

  @Override
  public LocalNodeState state() {
    return LocalNodeState.ACTIVE;
  }

  @Override
  public Optional<ActiveSwarm> manager() {
    return Optional.of(active);
  }

  @Override
  public void listen(Consumer<ActiveSwarm> newcomers) {
    newcomers.accept(active);
  }

  @Override
  public void unlisten(Consumer<ActiveSwarm> newcomers) {}

  @Override
  public LocalNodeStatus localStatus() {
    return LocalNodeStatus.OUTSIDE;
  }

  @Override
  public CompletionStage<NodeId> init(SwarmInit request, Meta meta) {
    return stays();
  }

  @Override
  public CompletionStage<NodeId> forceNewCluster(SwarmInit request, Meta meta) {
    return stays();
  }

  @Override
  public CompletionStage<Void> join(SwarmJoin request, Meta meta) {
    return stays();
  }

  @Override
  public CompletionStage<Void> unlock(UnlockKey key) {
    return stays();
  }

  @Override
  public CompletionStage<Void> leave(boolean force, Meta meta) {
    return stays();
  }

  private static <T> CompletionStage<T> stays() {
    return CompletableFuture.failedFuture(
        new IllegalStateException("a warm-up has no way in or out"));
  }
}
