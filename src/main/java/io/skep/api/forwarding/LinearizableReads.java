package io.skep.api.forwarding;

import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.http.Handler;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Supplier;

/**
 * Answers reads from this manager's view, after it includes all events that any manager
 * acknowledged before the read. To find the index to wait for, the leader confirms its leadership
 * with the other managers, and a follower asks the leader. If the view does not reach that index in
 * time, the leader answers the read. Without a leader the read fails.
 */
final class LinearizableReads {
  private static final Duration LOOK_AGAIN = Duration.ofMillis(50);

  /** How long a request that only this manager can answer waits for the view to catch up. */
  private static final Duration CATCH_UP = Duration.ofSeconds(5);

  private final Supplier<CompletionStage<OptionalLong>> lengthIfLeading;
  private final ReadIndexQuery readIndexQuery;
  private final ReadIndexWait readIndexWait;
  private final Function<ApiRequest, CompletionStage<ForwardedRequest.Passed>> pass;
  private final Leaderless leaderless;

  /**
   * Creates the read path of a manager.
   *
   * @param lengthIfLeading see {@link io.skep.journal.SwarmJournal#lengthIfLeading()}
   * @param readIndexQuery queries the leader if it is another manager
   * @param pass forwards a request to the leader
   */
  LinearizableReads(
      Supplier<CompletionStage<OptionalLong>> lengthIfLeading,
      ReadIndexQuery readIndexQuery,
      ReadIndexWait readIndexWait,
      Function<ApiRequest, CompletionStage<ForwardedRequest.Passed>> pass,
      Leaderless leaderless) {
    this.lengthIfLeading = lengthIfLeading;
    this.readIndexQuery = readIndexQuery;
    this.readIndexWait = readIndexWait;
    this.pass = pass;
    this.leaderless = leaderless;
  }

  /** The limits for waiting for a leader, and the error when there is none. */
  interface Leaderless {
    /** The time until which a new request may wait, as a {@link System#nanoTime()} value. */
    long deadline();

    /** Whether requests should fail before their deadline. */
    boolean isHopeless();

    ApiException refusal();
  }

  private enum Known {
    /** The view includes all events acknowledged before the read. */
    ALL,
    /** Another manager is the leader, and the view lags behind it. */
    LESS,
    /** No leader has responded. */
    NOBODY_SAYS
  }

  /**
   * Answers a read locally or through the leader. Fails with an {@link ApiException} that has
   * Docker Swarm's message if there is no leader.
   */
  CompletionStage<ApiResponse> answer(ApiRequest request, Handler here) {
    return ForwardedRequest.isForwarded(request)
        ? here().thenCompose(known -> forAnother(request, here, known))
        : answer(request, here, leaderless.deadline());
  }

  private static CompletionStage<ApiResponse> forAnother(
      ApiRequest request, Handler here, Known known) {
    if (known != Known.ALL) {
      throw new ApiException(ForwardedRequest.NOT_HERE, "this manager does not lead");
    }
    return here.handle(request);
  }

  private CompletionStage<ApiResponse> answer(ApiRequest request, Handler here, long deadline) {
    return known(deadline)
        .thenCompose(
            known -> known == Known.ALL ? here.handle(request) : byLeader(request, here, deadline));
  }

  private CompletionStage<ApiResponse> byLeader(ApiRequest request, Handler here, long deadline) {
    return pass.apply(request)
        .thenCompose(
            passed ->
                passed instanceof ForwardedRequest.Answered it
                    ? CompletableFuture.completedFuture(it.response())
                    : later(deadline).thenCompose(again -> answer(request, here, deadline)));
  }

  /**
   * Completes when the view includes all events acknowledged before this call. Fails with an {@link
   * ApiException} if it lags behind or there is no leader.
   */
  CompletionStage<Void> upToDate() {
    return upToDate(leaderless.deadline(), CATCH_UP.dividedBy(LOOK_AGAIN));
  }

  private CompletionStage<Void> upToDate(long deadline, long looks) {
    return known(deadline)
        .thenCompose(
            known -> {
              if (known == Known.ALL) {
                return CompletableFuture.completedFuture(null);
              }
              if (looks == 0 || System.nanoTime() - deadline >= 0 || leaderless.isHopeless()) {
                throw new ApiException(
                    503,
                    "this manager has not caught up with its leader; try again, or use another manager");
              }
              return later(deadline).thenCompose(again -> upToDate(deadline, looks - 1));
            });
  }

  /** Waits for a leader and compares the view with its log. Fails if there is no leader in time. */
  private CompletionStage<Known> known(long deadline) {
    return here()
        .thenCompose(
            known -> known == Known.ALL ? CompletableFuture.completedFuture(known) : byQuestion())
        .thenCompose(
            known ->
                known == Known.NOBODY_SAYS
                    ? later(deadline).thenCompose(again -> known(deadline))
                    : CompletableFuture.completedFuture(known));
  }

  private CompletionStage<Known> here() {
    return lengthIfLeading.get().thenCompose(length -> reach(length, readIndexWait::read));
  }

  private CompletionStage<Known> byQuestion() {
    return readIndexQuery.ask().thenCompose(length -> reach(length, readIndexWait::reach));
  }

  private static CompletionStage<Known> reach(
      OptionalLong length, LongFunction<CompletionStage<Boolean>> view) {
    return length.isEmpty()
        ? CompletableFuture.completedFuture(Known.NOBODY_SAYS)
        : view.apply(length.getAsLong()).thenApply(reached -> reached ? Known.ALL : Known.LESS);
  }

  private CompletionStage<Void> later(long deadline) {
    if (System.nanoTime() - deadline >= 0 || leaderless.isHopeless()) {
      return CompletableFuture.failedFuture(leaderless.refusal());
    }
    return CompletableFuture.runAsync(
        () -> {},
        CompletableFuture.delayedExecutor(
            LOOK_AGAIN.toMillis(), TimeUnit.MILLISECONDS, Thread::startVirtualThread));
  }
}
