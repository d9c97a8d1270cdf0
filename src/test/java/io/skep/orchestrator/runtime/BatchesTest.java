package io.skep.orchestrator.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Only one batch is under way at a time. */
final class BatchesTest {
  @Test
  void theNextBatchWaitsForTheSlowestCommandAndResultsKeepTheirOrder() {
    List<Integer> items = IntStream.range(0, 2 * Batches.MAX_SIZE + 1).boxed().toList();
    CompletableFuture<Integer> slow = new CompletableFuture<>();
    List<Integer> sent = new ArrayList<>();

    CompletionStage<List<Integer>> results =
        Batches.send(
            items,
            item -> {
              sent.add(item);
              return item == 7 ? slow : CompletableFuture.completedFuture(item);
            });

    assertThat(sent).hasSize(Batches.MAX_SIZE);
    slow.complete(7);
    assertThat(results).isCompletedWithValue(items);
  }
}
