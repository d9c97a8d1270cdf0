package io.skep.agent.engine;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Runs each call to an engine on a virtual thread with a deadline, so that actors never block, and
 * limits the number of concurrent calls. Closing interrupts all running calls.
 */
public final class EngineCalls implements AutoCloseable {
  private final Semaphore permits;
  private final Semaphore slowPermits;
  private final ScheduledThreadPoolExecutor timeoutScheduler;
  private final Set<Thread> running = ConcurrentHashMap.newKeySet();
  private volatile boolean closed;

  public EngineCalls(int maxCalls, int maxSlowCalls) {
    permits = new Semaphore(maxCalls, true);
    slowPermits = new Semaphore(maxSlowCalls, true);
    timeoutScheduler =
        new ScheduledThreadPoolExecutor(
            1, Thread.ofPlatform().daemon().name("engine-deadlines").factory());
    timeoutScheduler.setRemoveOnCancelPolicy(true);
  }

  /**
   * Runs a short call. The timeout starts once the call has a permit, and fails the future with
   * {@link EngineException} (unavailable). Cancelling the future interrupts the call.
   */
  public <T> CompletableFuture<T> run(Duration timeout, Callable<T> call) {
    return runWithoutTimeout(() -> callWithPermit(permits, timeout, call));
  }

  /** Runs a call that may take long but costs the engine little, such as a pull or a stop. */
  public <T> CompletableFuture<T> runSlowCall(Duration timeout, Callable<T> call) {
    return runWithoutTimeout(() -> callWithPermit(slowPermits, timeout, call));
  }

  /** Runs work, such as a stream, with no permit or timeout. Cancelling interrupts it. */
  public <T> CompletableFuture<T> runWithoutTimeout(Callable<T> work) {
    Call<T> call = new Call<>(work);
    if (closed) {
      call.cancel(false);
    } else {
      call.thread.start();
    }
    return call;
  }

  private <T> T callWithPermit(Semaphore semaphore, Duration timeout, Callable<T> call)
      throws Exception {
    semaphore.acquire();
    Thread caller = Thread.currentThread();
    // Set before the interrupt; alarm.isDone() would be true only some time after it.
    AtomicBoolean timedOut = new AtomicBoolean();
    ScheduledFuture<?> alarm =
        timeoutScheduler.schedule(
            () -> {
              timedOut.set(true);
              caller.interrupt();
            },
            timeout.toMillis(),
            TimeUnit.MILLISECONDS);
    try {
      return call.call();
    } catch (EngineException e) {
      if (timedOut.get()) {
        throw EngineException.unavailable("no answer from the engine in " + timeout, e);
      }
      throw e;
    } finally {
      alarm.cancel(false);
      semaphore.release();
    }
  }

  @Override
  public void close() {
    closed = true;
    running.forEach(Thread::interrupt);
    timeoutScheduler.shutdownNow();
  }

  private final class Call<T> extends CompletableFuture<T> {
    private final Thread thread;

    Call(Callable<T> work) {
      thread = Thread.ofVirtual().name("engine-call").unstarted(() -> execute(work));
    }

    @SuppressWarnings("Interruption")
    private void execute(Callable<T> work) {
      running.add(thread);
      try {
        if (closed) {
          throw EngineException.unavailable("closed");
        }
        complete(work.call());
      } catch (InterruptedException e) {
        completeExceptionally(EngineException.unavailable("interrupted", e));
      } catch (Throwable e) {
        // The error is not lost: the future passes it on to the caller.
        completeExceptionally(e);
      } finally {
        running.remove(thread);
      }
    }

    @Override
    @SuppressWarnings("Interruption")
    public boolean cancel(boolean mayInterrupt) {
      boolean cancelled = super.cancel(mayInterrupt);
      if (cancelled) {
        thread.interrupt();
      }
      return cancelled;
    }
  }
}
