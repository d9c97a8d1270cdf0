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
    final List<Waiting> waiting = new ArrayList<>();
    int size;

    Group(String mode) {
      this.mode = mode;
    }
  }

  private static final class Line {
    final Deque<Group> groups = new ArrayDeque<>();
    int waiting;

    boolean isOpenFor(String mode) {
      return groups.size() == 1 && groups.element().mode.equals(mode);
    }
  }

  /** A command, with the number of queues in which its group is not at the head yet. */
  private static final class Waiting {
    final Runnable begin;
    int behind;

    Waiting(Runnable begin) {
      this.begin = begin;
    }
  }

  private final int maximumWaiting;
  private final Executor starter;
  private final Map<String, Line> lines = new HashMap<>();

  /**
   * Creates the lock table.
   *
   * @param maximumWaiting how many commands may wait for one lock; further ones fail as unavailable
   * @param starter runs the commands that had to wait
   */
  CommandLocks(int maximumWaiting, Executor starter) {
    this.maximumWaiting = maximumWaiting;
    this.starter = starter;
  }

  /**
   * Runs the command once it has its locks. The result never fails: a failure of the command
   * becomes {@link CommandResult.Unavailable}.
   *
   * @param locks the names of the locks, each with its mode
   */
  CompletableFuture<CommandResult> take(
      Map<String, String> locks, Supplier<? extends CompletionStage<CommandResult>> command) {
    CompletableFuture<CommandResult> answer = new CompletableFuture<>();
    Waiting mine = new Waiting(() -> run(locks, command, answer));
    boolean begins;
    synchronized (this) {
      String full = full(locks);
      if (full != null) {
        answer.complete(
            new CommandResult.Unavailable(
                full + ": " + maximumWaiting + " commands wait for it already; try again"));
        return answer;
      }
      locks.forEach((name, mode) -> enter(name, mode, mine));
      begins = mine.behind == 0;
    }
    if (begins) {
      mine.begin.run();
    }
    return answer;
  }

  private @Nullable String full(Map<String, String> locks) {
    for (Map.Entry<String, String> lock : locks.entrySet()) {
      Line line = lines.get(lock.getKey());
      if (line != null && line.waiting >= maximumWaiting && !line.isOpenFor(lock.getValue())) {
        return lock.getKey();
      }
    }
    return null;
  }

  private void enter(String name, String mode, Waiting command) {
    Line line = lines.computeIfAbsent(name, first -> new Line());
    Group last = line.groups.peekLast();
    if (last == null || !last.mode.equals(mode)) {
      last = new Group(mode);
      line.groups.add(last);
    }
    last.size++;
    if (line.groups.size() > 1) {
      last.waiting.add(command);
      line.waiting++;
      command.behind++;
    }
  }

  private void run(
      Map<String, String> locks,
      Supplier<? extends CompletionStage<CommandResult>> command,
      CompletableFuture<CommandResult> answer) {
    CompletionStage<CommandResult> outcome;
    try {
      outcome = command.get();
    } catch (RuntimeException e) {
      outcome = CompletableFuture.failedFuture(e);
    }
    var _ =
        outcome.whenComplete(
            (done, failure) -> {
              leave(locks).forEach(next -> starter.execute(next.begin));
              answer.complete(
                  failure == null ? done : new CommandResult.Unavailable(String.valueOf(failure)));
            });
  }

  /** Releases the locks, and returns the commands that can start as a result. */
  private synchronized List<Waiting> leave(Map<String, String> locks) {
    List<Waiting> next = new ArrayList<>();
    for (String name : locks.keySet()) {
      Line line = lines.get(name);
      if (line != null && --line.groups.element().size == 0) {
        line.groups.remove();
        Group first = line.groups.peek();
        if (first == null) {
          lines.remove(name);
        } else {
          line.waiting -= first.waiting.size();
          first.waiting.stream().filter(each -> --each.behind == 0).forEach(next::add);
          first.waiting.clear();
        }
      }
    }
    return next;
  }
}
