package io.skep.command;

import io.skep.entity.CommandResult;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs commands concurrently, except those that take the same lock in different modes, which run
 * one after the other in order of arrival. Thread-safe.
 *
 * <p>Each lock has a queue of groups; all commands of a group take the lock in the same mode. A
 * command enters all its queues atomically, and starts when its group is at the head of each. So it
 * waits only for commands that came before it, and there are no deadlocks.
 */
final class CommandLocks {
  private static final class Group {
    final String mode;
    final List<Waiter> waiters = new ArrayList<>();
    int size; // its unfinished commands, running or waiting

    Group(String mode) {
      this.mode = mode;
    }
  }

  private static final class LockQueue {
    final Deque<Group> groups = new ArrayDeque<>();
    int waiterCount;

    boolean isHeldOnlyIn(String mode) {
      return groups.size() == 1 && groups.element().mode.equals(mode);
    }
  }

  /** A command, with the number of queues in which its group is not at the head yet. */
  private static final class Waiter {
    final Runnable start;
    int blockedCount;

    Waiter(Runnable start) {
      this.start = start;
    }
  }

  private final int maxWaiting; // per lock; further commands fail as unavailable
  private final Executor executor; // runs the commands that had to wait
  private final Map<String, LockQueue> queues = new HashMap<>();

  CommandLocks(int maxWaiting, Executor executor) {
    this.maxWaiting = maxWaiting;
    this.executor = executor;
  }

  /**
   * Runs the command once it has its locks, given as a map from name to mode. The result never
   * fails: a failure of the command becomes {@link CommandResult.Unavailable}.
   */
  CompletableFuture<CommandResult> runLocked(
      Map<String, String> locks, Supplier<? extends CompletionStage<CommandResult>> command) {
    CompletableFuture<CommandResult> result = new CompletableFuture<>();
    Waiter waiter = new Waiter(() -> run(locks, command, result));
    boolean canStart;
    synchronized (this) {
      String fullLock = findFullQueue(locks);
      if (fullLock != null) {
        result.complete(
            new CommandResult.Unavailable(
                fullLock + ": " + maxWaiting + " commands wait for it already; try again"));
        return result;
      }
      locks.forEach((name, mode) -> enqueue(name, mode, waiter));
      canStart = waiter.blockedCount == 0;
    }
    if (canStart) {
      waiter.start.run();
    }
    return result;
  }

  private @Nullable String findFullQueue(Map<String, String> locks) {
    for (Map.Entry<String, String> lock : locks.entrySet()) {
      LockQueue queue = queues.get(lock.getKey());
      if (queue != null
          && queue.waiterCount >= maxWaiting
          && !queue.isHeldOnlyIn(lock.getValue())) {
        return lock.getKey();
      }
    }
    return null;
  }

  private void enqueue(String name, String mode, Waiter command) {
    LockQueue queue = queues.computeIfAbsent(name, first -> new LockQueue());
    Group last = queue.groups.peekLast();
    if (last == null || !last.mode.equals(mode)) {
      last = new Group(mode);
      queue.groups.add(last);
    }
    last.size++;
    if (queue.groups.size() > 1) {
      last.waiters.add(command);
      queue.waiterCount++;
      command.blockedCount++;
    }
  }

  private void run(
      Map<String, String> locks,
      Supplier<? extends CompletionStage<CommandResult>> command,
      CompletableFuture<CommandResult> result) {
    CompletionStage<CommandResult> outcome;
    try {
      outcome = command.get();
    } catch (RuntimeException e) {
      outcome = CompletableFuture.failedFuture(e);
    }
    var _ =
        outcome.whenComplete(
            (done, failure) -> {
              release(locks).forEach(next -> executor.execute(next.start));
              result.complete(
                  failure == null ? done : new CommandResult.Unavailable(String.valueOf(failure)));
            });
  }

  /** Releases the locks, and returns the commands that can start as a result. */
  private synchronized List<Waiter> release(Map<String, String> locks) {
    List<Waiter> next = new ArrayList<>();
    for (String name : locks.keySet()) {
      LockQueue queue = queues.get(name);
      if (queue != null && --queue.groups.element().size == 0) {
        queue.groups.remove();
        Group first = queue.groups.peek();
        if (first == null) {
          queues.remove(name);
        } else {
          queue.waiterCount -= first.waiters.size();
          first.waiters.stream().filter(each -> --each.blockedCount == 0).forEach(next::add);
          first.waiters.clear();
        }
      }
    }
    return next;
  }
}
