package io.skep.api.task;

import io.skep.model.TaskId;
import io.skep.protocol.LogOptions;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Tracks which task logs a {@link LogStream} has opened and how they ended. Not thread-safe. */
final class LogProgress {
  private final Set<TaskId> opened = new HashSet<>();
  private final Map<TaskId, LogOptions> resumable = new HashMap<>();
  private final Map<TaskId, String> errors = new LinkedHashMap<>();

  /** The tasks whose node has answered with an error. */
  private final Set<TaskId> failed = new HashSet<>();

  private record Paused(long pid, LogOptions remainder) {}

  private final Map<TaskId, Paused> paused = new HashMap<>();

  /** Returns the options with which to open a task's log now; empty if it is open or done. */
  Optional<LogOptions> optionsToOpen(TaskId task, LogOptions initialOptions) {
    return opened.add(task)
        ? Optional.of(initialOptions)
        : Optional.ofNullable(resumable.remove(task));
  }

  void recordEnd(TaskId task, @Nullable String error) {
    if (error == null) {
      errors.remove(task);
    } else {
      errors.put(task, error);
      failed.add(task);
    }
  }

  void recordInterruption(TaskId task, String reason) {
    errors.put(task, reason);
  }

  /** Lets an interrupted log be opened again, with options that select its remaining lines. */
  void resume(TaskId task, LogOptions remainder) {
    resumable.put(task, remainder);
  }

  /** Lets a log be reopened once the container's PID changes, as after docker restart. */
  void resumeOnRestart(TaskId task, long pid, LogOptions remainder) {
    paused.put(task, new Paused(pid, remainder));
  }

  /** Records the container's current PID (0 for none); a change makes a paused log resumable. */
  void recordPid(TaskId task, long pid) {
    Paused log = paused.get(task);
    if (log != null && log.pid() != pid) {
      paused.remove(task);
      resume(task, log.remainder());
    }
  }

  /**
   * Whether all opened logs failed, including that of a running task. A client that follows the
   * logs would then wait forever, seeing neither lines nor the error.
   */
  boolean haveAllFailed(Predicate<TaskId> isRunning) {
    return failed.size() == opened.size() && failed.stream().anyMatch(isRunning);
  }

  String errorText() {
    return errors.values().stream().distinct().collect(Collectors.joining("\n"));
  }
}
