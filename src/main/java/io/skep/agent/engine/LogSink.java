package io.skep.agent.engine;

import java.time.Instant;

/** Receives a container's output; may block to slow down the reader. */
@FunctionalInterface
public interface LogSink {
  /** Receives a line, or a part of a line that the engine has split. */
  void accept(boolean stderr, Instant time, byte[] data);
}
