package io.skep.api.forwarding;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Queries the leader for the index of its last event. Queries are batched: only one is in flight,
 * and all callers that arrive in the meantime share the next one, because the result of the current
 * one may be too old for them. Thread-safe.
 */
final class ReadIndexQuery {
  private static final Duration LIMIT = Duration.ofSeconds(2);

  private final Supplier<Optional<InetSocketAddress>> leader;
  private final Function<InetSocketAddress, CompletionStage<OptionalLong>> ask;
  private @Nullable CompletableFuture<OptionalLong> underWay;
  private @Nullable CompletableFuture<OptionalLong> next;

  /**
   * Creates a query.
   *
   * @param leader the control address of the leader, if it is another manager
   * @param ask queries a manager; empty if that manager is not the leader
   */
  ReadIndexQuery(
      Supplier<Optional<InetSocketAddress>> leader,
      Function<InetSocketAddress, CompletionStage<OptionalLong>> ask) {
    this.leader = leader;
    this.ask = ask;
  }

  /**
   * The index of the last event at some time after this call; empty if no leader responds. Never
   * fails.
   */
  CompletionStage<OptionalLong> ask() {
    CompletableFuture<OptionalLong> mine;
    synchronized (this) {
      if (next == null) {
        next = new CompletableFuture<>();
      }
      mine = next;
      if (underWay != null) {
        return mine;
      }
      underWay = mine;
      next = null;
    }
    send(mine);
    return mine;
  }

  /** Called when the leader may have changed: stops waiting for the previous leader's response. */
  void giveUp() {
    CompletableFuture<OptionalLong> old;
    synchronized (this) {
      old = underWay;
    }
    if (old != null) {
      old.complete(OptionalLong.empty());
    }
  }

  private void send(CompletableFuture<OptionalLong> question) {
    var _ =
        question
            .completeOnTimeout(OptionalLong.empty(), LIMIT.toMillis(), TimeUnit.MILLISECONDS)
            .whenCompleteAsync((told, failure) -> goOn(), Thread::startVirtualThread);
    leader
        .get()
        .map(ask)
        .orElseGet(() -> CompletableFuture.completedStage(OptionalLong.empty()))
        .exceptionally(failure -> OptionalLong.empty())
        .thenAcceptAsync(question::complete, Thread::startVirtualThread);
  }

  private void goOn() {
    CompletableFuture<OptionalLong> following;
    synchronized (this) {
      following = next;
      underWay = following;
      next = null;
    }
    if (following != null) {
      send(following);
    }
  }
}
