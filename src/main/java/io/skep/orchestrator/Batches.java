package io.skep.orchestrator;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Sends many commands a few at a time, so that those of others get their turn in between. */
final class Batches {
  /** How many commands of one sender are under way at most. */
  static final int SIZE = 500;

  private Batches() {}

  /**
   * Sends the first batch at once, and each further one on the thread that completes the one
   * before.
   *
   * @return the results, in the order of the items
   */
  static <T, R> CompletionStage<List<R>> send(
      List<T> items, Function<T, CompletionStage<R>> command) {
    CompletionStage<List<R>> all = CompletableFuture.completedFuture(new ArrayList<>());
    for (int from = 0; from < items.size(); from += SIZE) {
      List<T> batch = items.subList(from, Math.min(items.size(), from + SIZE));
      all =
          all.thenCompose(
              results -> {
                List<CompletableFuture<R>> sent =
                    batch.stream().map(item -> command.apply(item).toCompletableFuture()).toList();
                return CompletableFuture.allOf(sent.toArray(CompletableFuture[]::new))
                    .thenApply(
                        done -> {
                          sent.forEach(each -> results.add(each.join()));
                          return results;
                        });
              });
    }
    return all;
  }
}
