package io.skep.api.forwarding;

import io.skep.api.http.ApiException;
import io.skep.model.Failures;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Tracks the open client requests of a manager. They may wait for another manager, for an actor, or
 * for the view (this manager's copy of the swarm state) to catch up. When this node stops or is
 * demoted, some of them would never complete, so {@link #close} fails them all.
 */
final class InFlightRequests implements AutoCloseable {
  static final String CLOSED_MESSAGE =
      "this node is no longer a manager or is stopping; the request may still be executed";

  private final Map<Long, CompletableFuture<?>> open = new ConcurrentHashMap<>();
  private final AtomicLong lastId = new AtomicLong();
  private volatile boolean closed;

  /** Returns a copy of the stage that also fails, with status 503, on {@link #close}. */
  <T> CompletionStage<T> track(CompletionStage<T> response) {
    CompletableFuture<T> tracked = new CompletableFuture<>();
    long id = lastId.incrementAndGet();
    open.put(id, tracked);
    var _ =
        response.whenComplete(
            (value, failure) -> {
              open.remove(id);
              if (failure == null) {
                tracked.complete(value);
              } else {
                tracked.completeExceptionally(isViewClosed(failure) ? closedError() : failure);
              }
            });
    if (closed) {
      close(); // close() may have run before the request was added
    }
    return tracked;
  }

  /** Fails all open requests. Later ones are not affected. */
  void failAll(ApiException error) {
    open.forEach(
        (id, each) -> {
          each.completeExceptionally(error);
          open.remove(id);
        });
  }

  /** Whether the view was closed before it reached the index that a request waited for. */
  private static boolean isViewClosed(Throwable failure) {
    Throwable cause = Failures.unwrap(failure);
    return cause instanceof CancellationException;
  }

  private static ApiException closedError() {
    return new ApiException(503, CLOSED_MESSAGE);
  }

  @Override
  public void close() {
    closed = true;
    open.values().forEach(each -> each.completeExceptionally(closedError()));
    open.clear();
  }
}
