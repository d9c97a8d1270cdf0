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
public final class PendingResults {
  private static final CommandResult LEADERSHIP_LOST =
      new CommandResult.Unavailable("this manager has ceased to lead");

  private @Nullable Map<Long, CompletableFuture<CommandResult>> pending = new HashMap<>();
  private long lastNumber;

  public PendingResults() {}

  /** Returns a new future for the caller to complete; after {@link #close}, a completed one. */
  CompletableFuture<CommandResult> register() {
    CompletableFuture<CommandResult> future = new CompletableFuture<>();
    synchronized (this) {
      if (pending != null) {
        long number = ++lastNumber;
        pending.put(number, future);
        var _ = future.whenComplete((commandResult, failure) -> unregister(number));
        return future;
      }
    }
    future.complete(LEADERSHIP_LOST);
    return future;
  }

  private synchronized void unregister(long number) {
    if (pending != null) {
      pending.remove(number);
    }
  }

  /** Completes all pending and later results as unavailable, since their outcome is unknown. */
  void close() {
    List<CompletableFuture<CommandResult>> all;
    synchronized (this) {
      all = pending == null ? List.of() : List.copyOf(pending.values());
      pending = null;
    }
    all.forEach(future -> future.complete(LEADERSHIP_LOST));
  }
}
