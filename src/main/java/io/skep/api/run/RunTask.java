package io.skep.api.run;

import io.skep.api.http.ApiException;
import io.skep.entity.task.Task;
import io.skep.model.TaskId;
import io.skep.model.spec.TaskState;
import io.skep.orchestrator.oneoff.Leases;
import io.skep.orchestrator.oneoff.RunOutcome;
import io.skep.state.LiveView;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks a one-off task on the manager that its client is connected to. Renews the task's lease
 * until closed; the leader removes a task whose lease has expired.
 */
final class RunTask implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RunTask.class);
  private static final Duration GLANCE = Duration.ofMillis(25);

  private final LiveView live;
  private final RunOrders orders;
  private final RunOrders.Run run;
  private volatile boolean closed;

  RunTask(LiveView live, RunOrders orders, RunOrders.Run run) {
    this.live = live;
    this.orders = orders;
    this.run = run;
  }

  TaskId id() {
    return run.task();
  }

  SwarmView view() {
    return live.current();
  }

  Optional<Task> now() {
    return view().task(id()).map(Versioned::value);
  }

  boolean hasReached(TaskState state) {
    return now().filter(task -> !state.isAfter(task.state())).isPresent();
  }

  Optional<RunOutcome> outcome() {
    return RunOutcome.of(view(), id())
        .or(
            () ->
                Optional.of(
                        new RunOutcome(
                            null, "the outcome of the command is unknown: this manager stops"))
                    .filter(_ -> live.hasEnded()));
  }

  boolean isOver() {
    return outcome().isPresent();
  }

  /** Polls the condition until it holds or the timeout expires; returns whether it holds. */
  static boolean await(Duration limit, BooleanSupplier condition) {
    long start = System.nanoTime();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - start > limit.toNanos()) {
        return false;
      }
      LockSupport.parkNanos(GLANCE.toNanos());
    }
    return true;
  }

  /**
   * Renews the lease periodically. Each renewal has its own thread, so that neither a slow client
   * nor a dead leader delays the next.
   */
  void keepLease() {
    if (!closed) {
      CompletableFuture.delayedExecutor(Leases.RENEWAL.toSeconds(), TimeUnit.SECONDS)
          .execute(this::keepLease);
      Thread.startVirtualThread(() -> attempt(() -> orders.renew(run)));
    }
  }

  void start() {
    orders.desire(run, TaskState.COMPLETE);
  }

  /** Requests the task's removal. If the request fails, the lease's expiry removes the task. */
  void remove() {
    if (now().isPresent()) {
      attempt(() -> orders.desire(run, TaskState.REMOVE));
    }
  }

  private void attempt(Runnable order) {
    try {
      order.run();
    } catch (ApiException e) {
      LOG.debug("task {}: {}", id(), e.words());
    }
  }

  @Override
  public void close() {
    closed = true;
  }
}
