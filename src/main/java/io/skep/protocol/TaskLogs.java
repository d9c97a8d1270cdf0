package io.skep.protocol;

import io.skep.model.TaskId;
import org.jspecify.annotations.Nullable;

/** Reads the logs of tasks. */
public interface TaskLogs {
  /** Starts reading. One thread feeds the sink until the log ends or the result is closed. */
  AutoCloseable open(TaskId task, LogOptions options, Sink sink);

  interface Sink {
    /** Receives the next line; may block to slow down the reader. */
    void line(LogLine line);

    /** Called once, after the last line; the error is null if the log is complete. */
    void end(@Nullable String error);

    /** Called instead of {@link #end} if the node is unavailable, so a retry may get more. */
    default void interrupted(String reason) {
      end(reason);
    }
  }
}
