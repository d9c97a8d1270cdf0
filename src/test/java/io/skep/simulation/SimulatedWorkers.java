package io.skep.simulation;

import io.skep.leader.nodework.Workers;
import io.skep.whatif.Timeline;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/**
 * Runs blocking code under the virtual clock. Each worker has a thread, but runs only while the
 * simulation's thread waits for it, so a seed still decides everything.
 */
record SimulatedWorkers(Timeline time) implements Workers {
  private static final ScopedValue<Worker> CURRENT = ScopedValue.newInstance();

  private static final class Worker {
    final Semaphore resumed = new Semaphore(0);
    final Semaphore suspended = new Semaphore(0);
    @Nullable Throwable failure;

    /** Lets the worker run until it blocks or ends, and throws what has ended it. */
    void resume() {
      resumed.release();
      suspended.acquireUninterruptibly();
      switch (failure instanceof CompletionException ? failure.getCause() : failure) {
        case null -> {}
        case Error error -> throw error;
        case RuntimeException exception -> throw exception;
        default -> throw new IllegalStateException(failure);
      }
    }

    void run(Runnable work) {
      resumed.acquireUninterruptibly();
      try {
        work.run();
      } catch (RuntimeException | Error e) {
        failure = e;
      } finally {
        suspended.release();
      }
    }
  }

  @Override
  public void start(Duration delay, Runnable work) {
    time.after(
        delay,
        () -> {
          Worker worker = new Worker();
          Thread.startVirtualThread(
              () -> ScopedValue.where(CURRENT, worker).run(() -> worker.run(work)));
          worker.resume();
        });
  }

  @Override
  public void await(CompletableFuture<?> future, Duration timeout) {
    if (!future.isDone()) {
      Worker worker = CURRENT.get();
      CompletableFuture<Boolean> due = new CompletableFuture<>();
      var _ = due.thenRun(() -> time.after(Duration.ZERO, worker::resume));
      var _ = future.whenComplete((_, _) -> due.complete(true));
      time.after(timeout, () -> due.complete(true));
      worker.suspended.release();
      worker.resumed.acquireUninterruptibly();
    }
  }

  @Override
  public long nanoTime() {
    return time.elapsed().toNanos();
  }
}
