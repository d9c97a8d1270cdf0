package io.skep.orchestrator.runtime;

import io.skep.entity.task.TaskCommand;
import io.skep.entity.task.TaskEvent;
import io.skep.model.limit.Size;
import io.skep.orchestrator.PlannedCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/** Sends many commands a few at a time, so that those of others get their turn in between. */
public final class Batches {
  /** How many commands of one sender are under way at most. */
  public static final int SIZE = 500;

  /** The memory of the tasks that one batch creates, unless a single one is larger. */
  private static final long MEMORY = 4 << 20;

  private Batches() {}

  /** How many of these commands make a batch: fewer if they create tasks with large specs. */
  static int sizeFor(List<PlannedCommand> orders) {
    if (orders.size() > 1
        && orders.getFirst() instanceof PlannedCommand.ToTask to
        && to.command() instanceof TaskCommand.CreateTask(TaskEvent.TaskCreated task)) {
      return Math.clamp(MEMORY / Size.of(task).memory(), 1, SIZE);
    }
    return SIZE;
  }

  /** Sends commands in batches of the usual size. */
  static <T, R> CompletionStage<List<R>> send(
      List<T> items, Function<T, CompletionStage<R>> command) {
    return send(items, SIZE, () -> true, command);
  }

  /**
   * Sends the first batch at once, and each further one on the thread that completes the one
   * before.
   *
   * @param goesOn is asked before each further batch; once it is false, no more are sent
   * @return the results of the items that were sent, in their order
   */
  static <T, R> CompletionStage<List<R>> send(
      List<T> items, int size, BooleanSupplier goesOn, Function<T, CompletionStage<R>> command) {
    CompletionStage<List<R>> all = CompletableFuture.completedFuture(new ArrayList<>());
    for (int from = 0; from < items.size(); from += size) {
      List<T> batch = items.subList(from, Math.min(items.size(), from + size));
      int before = from;
      all =
          all.thenCompose(
              results -> {
                if (results.size() < before || (before > 0 && !goesOn.getAsBoolean())) {
                  return CompletableFuture.completedFuture(results);
                }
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
