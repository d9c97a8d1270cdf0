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

/** Which logs a {@link LogStream} has opened, and how they ended. Not thread-safe. */
final class LogProgress {
  private final Set<TaskId> opened = new HashSet<>();
  private final Map<TaskId, LogOptions> resumable = new HashMap<>();
  private final Map<TaskId, String> errors = new LinkedHashMap<>();

  /** The tasks whose node has answered with an error. */
  private final Set<TaskId> refused = new HashSet<>();

  private record Paused(long pid, LogOptions rest) {}

  private final Map<TaskId, Paused> paused = new HashMap<>();

  /** Returns what to read of a task's log now; empty if it is being read, or has ended. */
  Optional<LogOptions> open(TaskId task, LogOptions atFirst) {
    return opened.add(task) ? Optional.of(atFirst) : Optional.ofNullable(resumable.remove(task));
  }

  void ended(TaskId task, @Nullable String error) {
    if (error == null) {
      errors.remove(task);
    } else {
      errors.put(task, error);
      refused.add(task);
    }
  }

  void interrupted(TaskId task, String why) {
    errors.put(task, why);
  }

  /** Lets an interrupted log be opened again. */
  void resume(TaskId task, LogOptions rest) {
    resumable.put(task, rest);
  }

  /** Lets a log be opened again when its container has another process, as after docker restart. */
  void resumeAfter(TaskId task, long pid, LogOptions rest) {
    paused.put(task, new Paused(pid, rest));
  }

  /** Takes note of the first process that the task's container has now; 0 for none. */
  void noteProcess(TaskId task, long pid) {
    Paused log = paused.get(task);
    if (log != null && log.pid() != pid) {
      paused.remove(task);
      resume(task, log.rest());
    }
  }

  /**
   * Whether every log was refused, even that of a running task. A follower would then wait without
   * seeing either lines or the reason.
   */
  boolean isUnreadable(Predicate<TaskId> runs) {
    return refused.size() == opened.size() && refused.stream().anyMatch(runs);
  }

  /** Each error once, a line each; empty if there is none. */
  String errors() {
    return errors.values().stream().distinct().collect(Collectors.joining("\n"));
  }
}
