package io.skep.api.gate;

import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.model.limit.Limit;
import io.skep.model.limit.Limits;
import io.skep.orchestrator.Effort;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * The threads for requests that compute for long: plans, past moments and overviews. There are few
 * of them, so that the memory of such work is bounded. They are not virtual, as those would keep
 * all other requests from the processors.
 */
public final class Questions {
  private static final long IDLE_SECONDS = 10;

  /** Kinds of work that do not wait for each other. */
  public enum Kind {
    /** Dry runs, and plans for a drain, a rebalancing or an undo. */
    PLANS(2),
    /** One at a time, so that questions about the past take little from the present. */
    PAST(1),
    OVERVIEWS(2);

    private final int threads;

    Kind(int threads) {
      this.threads = threads;
    }
  }

  private final Limits limits;
  private final Map<Kind, Executor> threads = new EnumMap<>(Kind.class);

  /** Starts no thread yet; each ends when it is idle. */
  public Questions(Limits limits) {
    this.limits = limits;
    for (Kind kind : Kind.values()) {
      ThreadPoolExecutor some =
          new ThreadPoolExecutor(
              kind.threads,
              kind.threads,
              IDLE_SECONDS,
              TimeUnit.SECONDS,
              new LinkedBlockingQueue<>((int) limits.most(Limit.WAITING_QUESTIONS)),
              Thread.ofPlatform().daemon().name(kind.name().toLowerCase(Locale.ROOT)).factory());
      some.allowCoreThreadTimeOut(true);
      threads.put(kind, some);
    }
  }

  /** The limits of this manager. */
  public Limits limits() {
    return limits;
  }

  /**
   * Does the work when its turn comes, unless the client has left by then. Fails with {@link
   * ApiException} 429 if too many wait.
   */
  public <T> CompletionStage<T> answer(Kind kind, ApiRequest request, Supplier<T> work) {
    request.requireClient(); // From here on the connection is watched.
    try {
      return CompletableFuture.supplyAsync(
          () -> {
            request.requireClient();
            return work.get();
          },
          Objects.requireNonNull(threads.get(kind)));
    } catch (RejectedExecutionException full) {
      Limit limit = Limit.WAITING_QUESTIONS;
      return CompletableFuture.failedFuture(
          new ApiException(
              429,
              limits
                  .exceeded(limit, "waiting requests of this kind", limits.most(limit) + 1)
                  .message()));
    }
  }

  /** The effort for a plan that begins now. It throws {@link ApiException} if the client leaves. */
  public Effort effort(ApiRequest request) {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(limits.most(Limit.PLAN_TIME));
    return new Effort(
        limits,
        () -> {
          request.requireClient();
          return System.nanoTime() - end < 0;
        });
  }
}
