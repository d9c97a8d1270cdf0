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
  private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(2);

  private final Supplier<Optional<InetSocketAddress>> leader;
  private final Function<InetSocketAddress, CompletionStage<OptionalLong>> queryManager;
  private @Nullable CompletableFuture<OptionalLong> inFlight;
  private @Nullable CompletableFuture<OptionalLong> next;

  /**
   * {@code leader} supplies the leader's address, if that is another manager. {@code queryManager}
   * yields an empty result if the manager at an address is not the leader.
   */
  ReadIndexQuery(
      Supplier<Optional<InetSocketAddress>> leader,
      Function<InetSocketAddress, CompletionStage<OptionalLong>> queryManager) {
    this.leader = leader;
    this.queryManager = queryManager;
  }

  /** Never fails; empty if no leader responds. The index is read after this call began. */
  CompletionStage<OptionalLong> query() {
    CompletableFuture<OptionalLong> result;
    synchronized (this) {
      if (next == null) {
        next = new CompletableFuture<>();
      }
      result = next;
      if (inFlight != null) {
        return result;
      }
      inFlight = result;
      next = null;
    }
    send(result);
    return result;
  }

  /** Called when the leader may have changed: stops waiting for the previous leader's response. */
  void abortInFlight() {
    CompletableFuture<OptionalLong> old;
    synchronized (this) {
      old = inFlight;
    }
    if (old != null) {
      old.complete(OptionalLong.empty());
    }
  }

  private void send(CompletableFuture<OptionalLong> result) {
    var _ =
        result
            .completeOnTimeout(
                OptionalLong.empty(), QUERY_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
            .whenCompleteAsync((index, failure) -> sendNext(), Thread::startVirtualThread);
    leader
        .get()
        .map(queryManager)
        .orElseGet(() -> CompletableFuture.completedStage(OptionalLong.empty()))
        .exceptionally(failure -> OptionalLong.empty())
        .thenAcceptAsync(result::complete, Thread::startVirtualThread);
  }

  private void sendNext() {
    CompletableFuture<OptionalLong> following;
    synchronized (this) {
      following = next;
      inFlight = following;
      next = null;
    }
    if (following != null) {
      send(following);
    }
  }
}
