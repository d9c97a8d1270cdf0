package io.skep.daemon.swarm;

import io.skep.api.gate.LocalNodeStatus;
import io.skep.api.http.ApiException;
import io.skep.daemon.settings.DaemonOptions;
import io.skep.model.spec.node.NodeRole;
import io.skep.node.NodeKeys;
import io.skep.node.SwarmState;
import io.skep.transport.ControlException;
import io.skep.transport.JoinClient;
import io.skep.transport.JoinedNode;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;

/** A join in progress, until a manager admits or refuses this machine. */
final class PendingJoin {
  /** How long the client waits for a manager's response; the join continues after that. */
  static final Duration CLIENT_TIMEOUT = Duration.ofSeconds(20);

  /** How much longer the client of an admitted node waits, because a busy host starts slowly. */
  private static final Duration START_TIMEOUT = Duration.ofSeconds(70);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(5);

  private final NodeEnrollment nodeEnrollment;
  private final DaemonOptions options;
  private final ActorSystem<?> system;
  private final CompletableFuture<Void> done; // the result of the client's join request
  private volatile JoinClient.@Nullable Attempt<JoinedNode> attempt;
  private volatile boolean isAdmitted;

  PendingJoin(
      NodeEnrollment nodeEnrollment,
      DaemonOptions options,
      ActorSystem<?> system,
      CompletableFuture<Void> done) {
    this.nodeEnrollment = nodeEnrollment;
    this.options = options;
    this.system = system;
    this.done = done;
  }

  static CompletionStage<Void> withTimeout(
      CompletableFuture<Void> done, BooleanSupplier isAdmitted) {
    return withTimeout(
        done,
        isAdmitted,
        delay -> CompletableFuture.delayedExecutor(delay.toMillis(), TimeUnit.MILLISECONDS));
  }

  static CompletionStage<Void> withTimeout(
      CompletableFuture<Void> done,
      BooleanSupplier isAdmitted,
      Function<Duration, Executor> delayedExecutor) {
    CompletableFuture<Void> result = done.copy();
    Runnable timeOut =
        () -> result.completeExceptionally(new ApiException(503, JoinClient.timeoutMessage()));
    delayedExecutor
        .apply(CLIENT_TIMEOUT)
        .execute(
            () ->
                delayedExecutor
                    .apply(isAdmitted.getAsBoolean() ? START_TIMEOUT : Duration.ZERO)
                    .execute(timeOut));
    return result;
  }

  boolean isAdmitted() {
    return isAdmitted;
  }

  /** Starts the attempt. {@code onRefused} runs before the client gets the error. */
  void start(Consumer<JoinedNode> onAdmitted, Runnable onRefused) {
    JoinClient joinClient = new JoinClient(system, options.settings().control());
    JoinClient.Attempt<JoinedNode> started =
        joinClient.start(nodeEnrollment.joinData(options.taskEngine()), nodeEnrollment.managers());
    attempt = started;
    started
        .result()
        .whenComplete(
            (joinedNode, failure) -> {
              if (joinedNode != null) {
                isAdmitted = true;
                onAdmitted.accept(joinedNode);
              } else {
                onRefused.run();
                done.completeExceptionally(toApiException(failure));
              }
            });
  }

  static ApiException toApiException(Throwable failure) {
    Throwable cause = failure;
    while (cause.getCause() != null && !(cause instanceof ControlException)) {
      cause = cause.getCause();
    }
    return cause instanceof ControlException refused
        ? new ApiException(refused.status(), String.valueOf(refused.getMessage()))
        : new ApiException(500, String.valueOf(cause.getMessage()));
  }

  CompletableFuture<Void> done() {
    return done;
  }

  /**
   * Completes the client's request when the swarm has registered the node. If the other managers
   * cannot reach this new manager while the client is still waiting, calls {@code leave}, which
   * leaves the swarm again and then runs its argument.
   */
  void completeWhenReady(SwarmNode node, Consumer<Runnable> leave) {
    long deadline = System.nanoTime() + START_TIMEOUT.toNanos();
    Thread.ofVirtual()
        .name("await-ready")
        .start(
            () -> {
              while (!node.isReady() && !node.isClosed() && !done.isDone()) {
                Optional<String> unreachableReason = node.roleChange().unreachableReason();
                if (unreachableReason.isPresent() && System.nanoTime() < deadline) {
                  leave.accept(() -> done.completeExceptionally(refusal(unreachableReason.get())));
                  return;
                }
                LockSupport.parkNanos(POLL_INTERVAL.toNanos());
              }
              done.complete(null);
            });
  }

  private static ApiException refusal(String unreachableReason) {
    return new ApiException(
        500,
        "manager stopped: can't initialize raft node: rpc error: code = Unknown desc = "
            + unreachableReason);
  }

  void cancel() {
    if (attempt != null) {
      attempt.cancel();
    }
  }

  Optional<String> lastFailure() {
    return Optional.ofNullable(attempt).flatMap(JoinClient.Attempt::lastFailure);
  }

  LocalNodeStatus localStatus() {
    return new LocalNodeStatus(
        Optional.empty(),
        nodeEnrollment.advertisedHost(),
        "",
        nodeEnrollment.managers().stream()
            .map(each -> new LocalNodeStatus.Manager("", each))
            .toList());
  }

  SwarmNode startNode(JoinedNode joinedNode, NodeDependencies dependencies) throws IOException {
    if (NodeRole.MANAGER.is(joinedNode.response().role())) {
      ManagerPreload.start(); // initializes a manager's libraries in the background
    }
    SwarmState state = nodeEnrollment.store(joinedNode, dependencies.directory());
    NodeKeys nodeKeys = NodeKeys.open(dependencies.directory());
    if (state.role() == NodeRole.MANAGER) {
      try {
        RaftGroupJoin.fetchKeys(
            system, options.settings(), nodeKeys.credentials(), nodeKeys, state.managers());
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IOException("interrupted while fetching the managers' keys", e);
      }
    }
    return NodeStart.startInRole(state, nodeKeys, dependencies);
  }
}
