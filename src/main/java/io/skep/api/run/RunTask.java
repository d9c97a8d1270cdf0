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
 * Tracks the one-off task of a {@code skep run} on the manager that its client is connected to.
 * Renews the task's lease until closed; the leader removes a task whose lease has expired.
 */
final class RunTask implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RunTask.class);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(25);

  private final LiveView liveView;
  private final RunLeaderRequests leaderRequests;
  private final RunLeaderRequests.Run run;
  private volatile boolean closed;

  RunTask(LiveView liveView, RunLeaderRequests leaderRequests, RunLeaderRequests.Run run) {
    this.liveView = liveView;
    this.leaderRequests = leaderRequests;
    this.run = run;
  }

  TaskId id() {
    return run.task();
  }

  SwarmView view() {
    return liveView.current();
  }

  Optional<Task> current() {
    return view().task(id()).map(Versioned::value);
  }

  boolean hasReached(TaskState state) {
    return current().filter(task -> !state.isAfter(task.state())).isPresent();
  }

  Optional<RunOutcome> outcome() {
    return RunOutcome.of(view(), id())
        .or(
            () ->
                Optional.of(
                        new RunOutcome(
                            null, "the outcome of the command is unknown: this manager stops"))
                    .filter(_ -> liveView.isClosed()));
  }

  boolean isOver() {
    return outcome().isPresent();
  }

  static boolean pollUntil(Duration timeout, BooleanSupplier condition) {
    long start = System.nanoTime();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - start > timeout.toNanos()) {
        return false;
      }
      LockSupport.parkNanos(POLL_INTERVAL.toNanos());
    }
    return true;
  }

  /** Each renewal has its own thread, so that no slow client or dead leader delays the next. */
  void keepLeaseAlive() {
    if (!closed) {
      CompletableFuture.delayedExecutor(Leases.RENEWAL_INTERVAL.toSeconds(), TimeUnit.SECONDS)
          .execute(this::keepLeaseAlive);
      Thread.startVirtualThread(() -> runIgnoringErrors(() -> leaderRequests.renewLease(run)));
    }
  }

  void start() {
    leaderRequests.setDesiredState(run, TaskState.COMPLETE); // run until it exits
  }

  /** Requests the task's removal. If the request fails, the lease's expiry removes the task. */
  void remove() {
    if (current().isPresent()) {
      runIgnoringErrors(() -> leaderRequests.setDesiredState(run, TaskState.REMOVE));
    }
  }

  private void runIgnoringErrors(Runnable request) {
    try {
      request.run();
    } catch (ApiException e) {
      LOG.debug("task {}: {}", id(), e.message());
    }
  }

  @Override
  public void close() {
    closed = true;
  }
}
