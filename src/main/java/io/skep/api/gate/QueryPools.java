package io.skep.api.gate;

import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.model.limit.Limit;
import io.skep.model.limit.Limits;
import io.skep.orchestrator.ForecastBudget;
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
 * Thread pools for CPU-heavy requests: dry runs, past swarm states and overviews. The pools are
 * small, so that the memory of such work is bounded. They use platform threads, because busy
 * virtual threads would starve all other requests.
 */
public final class QueryPools {
  private static final long IDLE_SECONDS = 10;

  /** The kinds of work. Each has its own pool, so that they do not wait for each other. */
  public enum Kind {
    /** Dry runs, and plans for a drain, a rebalancing or an undo. */
    PLANS(2),
    /** Restoring past states. One thread, so that it takes little CPU from the running swarm. */
    PAST(1),
    OVERVIEWS(2);

    private final int threads;

    Kind(int threads) {
      this.threads = threads;
    }
  }

  private final Limits limits;
  private final Map<Kind, Executor> pools = new EnumMap<>(Kind.class);

  /** Threads start on demand and exit when idle. */
  public QueryPools(Limits limits) {
    this.limits = limits;
    for (Kind kind : Kind.values()) {
      ThreadPoolExecutor pool =
          new ThreadPoolExecutor(
              kind.threads,
              kind.threads,
              IDLE_SECONDS,
              TimeUnit.SECONDS,
              new LinkedBlockingQueue<>((int) limits.max(Limit.WAITING_QUESTIONS)),
              Thread.ofPlatform().daemon().name(kind.name().toLowerCase(Locale.ROOT)).factory());
      pool.allowCoreThreadTimeOut(true);
      pools.put(kind, pool);
    }
  }

  public Limits limits() {
    return limits;
  }

  /** Queues the work, to run unless the client has left by then. Fails with 429 on a full queue. */
  public <T> CompletionStage<T> submit(Kind kind, ApiRequest request, Supplier<T> work) {
    request.requireConnected(); // The first call starts watching for a disconnect.
    try {
      return CompletableFuture.supplyAsync(
          () -> {
            request.requireConnected();
            return work.get();
          },
          Objects.requireNonNull(pools.get(kind)));
    } catch (RejectedExecutionException full) {
      Limit limit = Limit.WAITING_QUESTIONS; // the queue's capacity
      return CompletableFuture.failedFuture(
          new ApiException(
              429,
              limits
                  .exceeded(limit, "waiting requests of this kind", limits.max(limit) + 1)
                  .message()));
    }
  }

  /** Returns the time and size budget of a plan. Checking it throws once the client has left. */
  public ForecastBudget planBudget(ApiRequest request) {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(limits.max(Limit.PLAN_TIME));
    return new ForecastBudget(
        limits,
        () -> {
          request.requireConnected();
          return System.nanoTime() - deadline < 0;
        });
  }
}
