package io.skep.daemon.warmup.jit;

import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.LeaderClient;
import io.skep.api.gate.LocalNodeState;
import io.skep.api.gate.LocalNodeStatus;
import io.skep.api.gate.SwarmHistory;
import io.skep.api.gate.SwarmInit;
import io.skep.api.gate.SwarmJoin;
import io.skep.api.gate.SwarmLifecycle;
import io.skep.audit.history.EventHistory;
import io.skep.ca.UnlockKey;
import io.skep.command.Commands;
import io.skep.diagnosis.network.NetworkCheck;
import io.skep.journal.EventLog;
import io.skep.model.IdSource;
import io.skep.model.Meta;
import io.skep.model.NodeId;
import io.skep.model.SecretBox;
import io.skep.state.LiveView;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** A stub swarm without nodes, for warming up the JIT compiler. It cannot be joined or left. */
public record FixedSwarm(ActiveSwarm active) implements SwarmLifecycle {
  /** Creates a single-manager swarm; task logs, the external CA and refusal records are stubs. */
  public static FixedSwarm of(
      LiveView view, Commands commands, EventLog log, SecretBox secretBox, IdSource ids) {
    return new FixedSwarm(
        new ActiveSwarm(
            view,
            commands,
            (task, options, sink) -> () -> {},
            NetworkCheck.withoutAgents(view),
            SwarmHistory.of(new EventHistory(log)),
            secretBox,
            (root, request) -> {
              throw new IllegalStateException("this swarm uses no external CA");
            },
            (meta, kind, id, reason) -> {},
            LeaderClient.SINGLE_MANAGER,
            ids));
  }

  @Override
  public CompletionStage<?> membershipKnown() {
    return CompletableFuture.completedFuture(true);
  }

  @Override
  public LocalNodeState state() {
    return LocalNodeState.ACTIVE;
  }

  @Override
  public Optional<ActiveSwarm> activeSwarm() {
    return Optional.of(active);
  }

  @Override
  public void addListener(Consumer<ActiveSwarm> listener) {
    listener.accept(active);
  }

  @Override
  public void removeListener(Consumer<ActiveSwarm> listener) {}

  @Override
  public LocalNodeStatus localStatus() {
    return LocalNodeStatus.NOT_IN_SWARM;
  }

  @Override
  public CompletionStage<NodeId> init(SwarmInit request, Meta meta) {
    return unsupported();
  }

  @Override
  public CompletionStage<NodeId> forceNewCluster(SwarmInit request, Meta meta) {
    return unsupported();
  }

  @Override
  public CompletionStage<Void> join(SwarmJoin request, Meta meta) {
    return unsupported();
  }

  @Override
  public CompletionStage<Void> unlock(UnlockKey key) {
    return unsupported();
  }

  @Override
  public CompletionStage<Void> leave(boolean force, Meta meta) {
    return unsupported();
  }

  private static <T> CompletionStage<T> unsupported() {
    return CompletableFuture.failedFuture(
        new IllegalStateException("this swarm cannot be joined or left"));
  }
}
