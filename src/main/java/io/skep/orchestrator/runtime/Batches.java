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

/** Sends many commands in batches, so that other senders get a turn between the batches. */
public final class Batches {
  /** The maximum number of commands that one sender has in flight. */
  public static final int MAX_SIZE = 500;

  /** The memory limit for the tasks that one batch creates; a single task may exceed it. */
  private static final long MAX_MEMORY_BYTES = 4 << 20;

  private Batches() {}

  /** Returns the batch size for these commands: smaller if they create tasks with large specs. */
  static int sizeFor(List<PlannedCommand> commands) {
    if (commands.size() > 1
        && commands.getFirst() instanceof PlannedCommand.ToTask to
        && to.command() instanceof TaskCommand.CreateTask(TaskEvent.TaskCreated task)) {
      return Math.clamp(MAX_MEMORY_BYTES / Size.of(task).heapBytes(), 1, MAX_SIZE);
    }
    return MAX_SIZE;
  }

  static <T, R> CompletionStage<List<R>> send(
      List<T> items, Function<T, CompletionStage<R>> command) {
    return send(items, MAX_SIZE, () -> true, command);
  }

  /**
   * Sends the first batch at once, and each later one on the thread that completes the previous
   * one, until {@code shouldContinue} is false. Returns the results of the sent items, in order.
   */
  static <T, R> CompletionStage<List<R>> send(
      List<T> items,
      int size,
      BooleanSupplier shouldContinue,
      Function<T, CompletionStage<R>> command) {
    CompletionStage<List<R>> all = CompletableFuture.completedFuture(new ArrayList<>());
    for (int from = 0; from < items.size(); from += size) {
      List<T> batch = items.subList(from, Math.min(items.size(), from + size));
      int offset = from;
      all =
          all.thenCompose(
              results -> {
                // Fewer results than the offset means that an earlier batch was skipped.
                if (results.size() < offset || (offset > 0 && !shouldContinue.getAsBoolean())) {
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
