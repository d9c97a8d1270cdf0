package io.skep.journal.cassandra;

import com.datastax.oss.driver.api.core.DriverException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;

/** Waits for the results of Cassandra statements that run asynchronously. */
final class Replies {
  private Replies() {}

  /** Returns the result, or throws the driver's exception as a blocking call would. */
  static <T> T await(CompletionStage<T> reply) {
    try {
      return reply.toCompletableFuture().get();
    } catch (ExecutionException e) {
      throw e.getCause() instanceof DriverException driver
          ? driver
          : new IllegalStateException(e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", e);
    }
  }

  static void awaitAll(List<? extends CompletionStage<?>> replies) {
    await(
        CompletableFuture.allOf(
            replies.stream()
                .map(CompletionStage::toCompletableFuture)
                .toArray(CompletableFuture[]::new)));
  }
}
