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
 * Tracks the open client requests of a manager. They may wait for another manager, for the view or
 * for an actor. When this node stops or is demoted, some of them would never complete, so {@link
 * #close} fails them all.
 */
final class InFlightRequests implements AutoCloseable {
  static final String ENDED =
      "this node is no longer a manager or is stopping; the request may still be executed";

  private final Map<Long, CompletableFuture<?>> open = new ConcurrentHashMap<>();
  private final AtomicLong numbers = new AtomicLong();
  private volatile boolean closed;

  /** Returns a copy of the stage that also fails, with status 503, on {@link #close}. */
  <T> CompletionStage<T> answered(CompletionStage<T> answer) {
    CompletableFuture<T> mine = new CompletableFuture<>();
    long number = numbers.incrementAndGet();
    open.put(number, mine);
    var _ =
        answer.whenComplete(
            (given, failure) -> {
              open.remove(number);
              if (failure == null) {
                mine.complete(given);
              } else {
                mine.completeExceptionally(isCutOff(failure) ? ended() : failure);
              }
            });
    if (closed) {
      close(); // close() may have run before the request was added
    }
    return mine;
  }

  /** Fails all open requests. Later ones are not affected. */
  void refuse(ApiException why) {
    open.forEach(
        (number, each) -> {
          each.completeExceptionally(why);
          open.remove(number);
        });
  }

  /** Whether the view was closed before it reached the index that a request waited for. */
  private static boolean isCutOff(Throwable failure) {
    Throwable why = Failures.unwrap(failure);
    return why instanceof CancellationException;
  }

  private static ApiException ended() {
    return new ApiException(503, ENDED);
  }

  @Override
  public void close() {
    closed = true;
    open.values().forEach(each -> each.completeExceptionally(ended()));
    open.clear();
  }
}
