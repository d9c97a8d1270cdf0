package io.skep.multijvm.stacks;

import io.skep.testbed.NetworkNamespace;
import java.util.Collection;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;

/** Work on other threads, whose results the caller waits for. */
final class Threads {
  private Threads() {}

  /** Works on all items at once; all work has ended when this returns or throws. */
  static <T> void each(Collection<T> items, Consumer<T> work) {
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      items.stream()
          .map(item -> CompletableFuture.runAsync(() -> work.accept(item), threads))
          .toList()
          .forEach(CompletableFuture::join);
    } catch (CompletionException e) {
      if (e.getCause() instanceof AssertionError failed) {
        throw failed;
      }
      throw e;
    }
  }

  /** Works with the sockets of another network namespace. */
  static <T> T in(NetworkNamespace namespace, Callable<T> work) {
    FutureTask<T> result = new FutureTask<>(work);
    try {
      Thread thread = namespace.thread("visitor", result);
      thread.start();
      thread.join();
      if (!result.isDone()) {
        throw new AssertionError(namespace.file() + " is gone");
      }
      return result.get();
    } catch (InterruptedException | ExecutionException e) {
      throw new IllegalStateException(e);
    }
  }
}
