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
 * Answers reads from this manager's view (its copy of the swarm's state), once that includes all
 * events that any manager acknowledged before the read. To find the index to wait for, the leader
 * confirms its leadership with the other managers, and a follower asks the leader. If the view does
 * not reach that index in time, the leader answers the read. Without a leader the read fails.
 */
final class LinearizableReads {
  private static final Duration RETRY_DELAY = Duration.ofMillis(50);

  /** How long a request that only this manager can answer waits for the view to catch up. */
  private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(5);

  private final Supplier<CompletionStage<OptionalLong>> lastIndexIfLeader;
  private final ReadIndexQuery readIndexQuery; // asks a remote leader for its last index
  private final ReadIndexWait readIndexWait;
  private final Function<ApiRequest, CompletionStage<ForwardedRequest.Outcome>> forwardToLeader;
  private final WaitPolicy waitPolicy;

  LinearizableReads(
      Supplier<CompletionStage<OptionalLong>> lastIndexIfLeader,
      ReadIndexQuery readIndexQuery,
      ReadIndexWait readIndexWait,
      Function<ApiRequest, CompletionStage<ForwardedRequest.Outcome>> forwardToLeader,
      WaitPolicy waitPolicy) {
    this.lastIndexIfLeader = lastIndexIfLeader;
    this.readIndexQuery = readIndexQuery;
    this.readIndexWait = readIndexWait;
    this.forwardToLeader = forwardToLeader;
    this.waitPolicy = waitPolicy;
  }

  /** The limits for waiting for a leader, and the error when there is none. */
  interface WaitPolicy {
    /** The time until which a new request may wait, as a {@link System#nanoTime()} value. */
    long deadline();

    /** Whether requests should fail before their deadline. */
    boolean shouldFailEarly();

    ApiException noLeaderError();
  }

  private enum Freshness {
    /** The view includes all events acknowledged before the read. */
    CURRENT,
    /** Another manager is the leader, and the view lags behind it. */
    BEHIND,
    /** No leader has responded. */
    NO_LEADER
  }

  /** Answers a read locally or through the leader; fails with Swarm's message if nobody leads. */
  CompletionStage<ApiResponse> answer(ApiRequest request, Handler localHandler) {
    return ForwardedRequest.isForwarded(request)
        ? freshnessAsLeader()
            .thenCompose(freshness -> answerForwarded(request, localHandler, freshness))
        : answer(request, localHandler, waitPolicy.deadline());
  }

  private static CompletionStage<ApiResponse> answerForwarded(
      ApiRequest request, Handler localHandler, Freshness freshness) {
    if (freshness != Freshness.CURRENT) {
      throw new ApiException(ForwardedRequest.NOT_LEADER, "this manager does not lead");
    }
    return localHandler.handle(request);
  }

  private CompletionStage<ApiResponse> answer(
      ApiRequest request, Handler localHandler, long deadline) {
    return awaitFreshness(deadline)
        .thenCompose(
            freshness ->
                freshness == Freshness.CURRENT
                    ? localHandler.handle(request)
                    : answerThroughLeader(request, localHandler, deadline));
  }

  private CompletionStage<ApiResponse> answerThroughLeader(
      ApiRequest request, Handler localHandler, long deadline) {
    return forwardToLeader
        .apply(request)
        .thenCompose(
            outcome ->
                outcome instanceof ForwardedRequest.Answered it
                    ? CompletableFuture.completedFuture(it.response())
                    : delayRetry(deadline)
                        .thenCompose(again -> answer(request, localHandler, deadline)));
  }

  /** Waits until the view has all acknowledged events; fails if it lags or nobody leads. */
  CompletionStage<Void> upToDate() {
    return upToDate(waitPolicy.deadline(), CATCH_UP_TIMEOUT.dividedBy(RETRY_DELAY));
  }

  private CompletionStage<Void> upToDate(long deadline, long retriesLeft) {
    return awaitFreshness(deadline)
        .thenCompose(
            freshness -> {
              if (freshness == Freshness.CURRENT) {
                return CompletableFuture.completedFuture(null);
              }
              if (retriesLeft == 0
                  || System.nanoTime() - deadline >= 0
                  || waitPolicy.shouldFailEarly()) {
                throw new ApiException(
                    503,
                    "this manager has not caught up with its leader; try again, or use another manager");
              }
              return delayRetry(deadline).thenCompose(again -> upToDate(deadline, retriesLeft - 1));
            });
  }

  /** Waits for a leader and compares the view with its log. Fails if there is no leader in time. */
  private CompletionStage<Freshness> awaitFreshness(long deadline) {
    return freshnessAsLeader()
        .thenCompose(
            freshness ->
                freshness == Freshness.CURRENT
                    ? CompletableFuture.completedFuture(freshness)
                    : freshnessAsFollower())
        .thenCompose(
            freshness ->
                freshness == Freshness.NO_LEADER
                    ? delayRetry(deadline).thenCompose(again -> awaitFreshness(deadline))
                    : CompletableFuture.completedFuture(freshness));
  }

  private CompletionStage<Freshness> freshnessAsLeader() {
    return lastIndexIfLeader
        .get()
        .thenCompose(readIndex -> awaitIndex(readIndex, readIndexWait::awaitOwnLog));
  }

  private CompletionStage<Freshness> freshnessAsFollower() {
    return readIndexQuery
        .query()
        .thenCompose(readIndex -> awaitIndex(readIndex, readIndexWait::awaitIndex));
  }

  private static CompletionStage<Freshness> awaitIndex(
      OptionalLong readIndex, LongFunction<CompletionStage<Boolean>> waitForView) {
    return readIndex.isEmpty()
        ? CompletableFuture.completedFuture(Freshness.NO_LEADER)
        : waitForView
            .apply(readIndex.getAsLong())
            .thenApply(reached -> reached ? Freshness.CURRENT : Freshness.BEHIND);
  }

  private CompletionStage<Void> delayRetry(long deadline) {
    if (System.nanoTime() - deadline >= 0 || waitPolicy.shouldFailEarly()) {
      return CompletableFuture.failedFuture(waitPolicy.noLeaderError());
    }
    return CompletableFuture.runAsync(
        () -> {},
        CompletableFuture.delayedExecutor(
            RETRY_DELAY.toMillis(), TimeUnit.MILLISECONDS, Thread::startVirtualThread));
  }
}
