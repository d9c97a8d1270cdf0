package io.skep.api.forwarding;

import io.skep.state.LiveView;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Makes responses wait until this manager's view (the state built from the event log) has caught up
 * with the leader, so that clients can read their own writes. Usually this takes milliseconds. If
 * the view lags far behind, for example because the disk is full, one response waits until the
 * timeout; after that responses are sent without waiting until the view has caught up. Thread-safe.
 */
public final class ReadIndexWait {
  private static final Duration OWN_LOG_TIMEOUT = Duration.ofSeconds(30);

  private final LiveView view;
  private final Duration timeout;

  /** The highest event index that a response referred to before the view had reached it. */
  private final AtomicLong exposedIndex = new AtomicLong();

  public ReadIndexWait(LiveView view, Duration timeout) {
    this.view = view;
    this.timeout = timeout;
  }

  /**
   * Completes with true when the view has reached this index of the manager's own log, or with
   * false on timeout. The timeout is longer than in {@link #awaitIndex}: the events are already on
   * this host, for example after a start, and a leader cannot forward the request to another
   * manager.
   */
  CompletionStage<Boolean> awaitOwnLog(long index) {
    return view.whenReached(index)
        .toCompletableFuture()
        .thenApply(seen -> true)
        .completeOnTimeout(false, OWN_LOG_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** Whether clients got responses that refer to events which the view does not include yet. */
  boolean isBehind() {
    return view.current().index() < exposedIndex.get();
  }

  /**
   * Completes when a response that refers to the event at this index can be sent: with true once
   * the view includes it, with false if the view lags too far. Fails if the view is closed first.
   */
  CompletionStage<Boolean> awaitIndex(long index) {
    if (view.current().index() >= index) {
      return CompletableFuture.completedFuture(true);
    }
    if (isBehind()) {
      recordExposed(index);
      return CompletableFuture.completedFuture(false);
    }
    return view.whenReached(index)
        .toCompletableFuture()
        .copy()
        .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
        .handle((seen, failure) -> finishWait(index, failure));
  }

  private boolean finishWait(long index, @Nullable Throwable failure) {
    if (failure instanceof TimeoutException) {
      recordExposed(index);
    } else if (failure != null) {
      throw new CompletionException(failure);
    }
    return failure == null;
  }

  private void recordExposed(long index) {
    exposedIndex.accumulateAndGet(index, Math::max);
  }
}
