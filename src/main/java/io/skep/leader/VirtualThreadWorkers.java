package io.skep.leader;

import io.skep.leader.nodework.Workers;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/**
 * Runs the work of one of the leader's control loops on virtual threads. {@code stopped} completes
 * when the loop stops, which cancels delayed work that has not started.
 */
public record VirtualThreadWorkers(
    String name, Consumer<Throwable> onUncaught, CompletableFuture<?> stopped) implements Workers {
  @Override
  public void start(Duration delay, Runnable work) {
    Thread.ofVirtual()
        .name(name)
        .uncaughtExceptionHandler((_, cause) -> onUncaught.accept(cause))
        .start(
            () -> {
              await(stopped, delay);
              if (delay.isZero() || !stopped.isDone()) {
                work.run();
              }
            });
  }

  @Override
  public void await(CompletableFuture<?> future, Duration timeout) {
    try {
      var _ = future.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
    } catch (ExecutionException | TimeoutException e) {
      // The caller reads the outcome from the future.
    } catch (InterruptedException e) {
      throw new IllegalStateException(name + " was interrupted", e);
    }
  }

  @Override
  public long nanoTime() {
    return System.nanoTime();
  }
}
