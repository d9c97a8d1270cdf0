package io.skep.command;

import io.skep.entity.CommandResult;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The pending results of the commands of one Raft term. Thread-safe.
 *
 * <p>A command may be sent to a router that has just stopped, which would never reply. So the
 * results belong to the term and not to the router, and all of them complete when the term ends.
 */
public final class PendingAnswers {
  private static final CommandResult LOST =
      new CommandResult.Unavailable("this manager has ceased to lead");

  private @Nullable Map<Long, CompletableFuture<CommandResult>> open = new HashMap<>();
  private long lastNumber;

  public PendingAnswers() {}

  /** Returns a new future for the caller to complete; after {@link #close}, a completed one. */
  CompletableFuture<CommandResult> open() {
    CompletableFuture<CommandResult> answer = new CompletableFuture<>();
    synchronized (this) {
      if (open != null) {
        long number = ++lastNumber;
        open.put(number, answer);
        var _ = answer.whenComplete((commandResult, failure) -> forget(number));
        return answer;
      }
    }
    answer.complete(LOST);
    return answer;
  }

  private synchronized void forget(long number) {
    if (open != null) {
      open.remove(number);
    }
  }

  /** Completes all pending and later results as unavailable, since their outcome is unknown. */
  void close() {
    List<CompletableFuture<CommandResult>> all;
    synchronized (this) {
      all = open == null ? List.of() : List.copyOf(open.values());
      open = null;
    }
    all.forEach(answer -> answer.complete(LOST));
  }
}
