package io.skep.agent.memory;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Scripts how the containers of an image behave in an {@link InMemoryEngine}.
 *
 * @param runTime how long a container runs before it exits on its own; null for forever
 * @param exitCode the exit code when it exits on its own
 * @param stopCode the exit code when it is stopped
 * @param healthAfter the time until the first result of its health check; null if it has none
 * @param healthy the result of its health check
 * @param startError the engine's error message if it cannot be started; null if it can
 */
public record Program(
    @Nullable Duration runTime,
    long exitCode,
    long stopCode,
    @Nullable Duration healthAfter,
    boolean healthy,
    @Nullable String startError) {
  public static Program runsUntilStopped() {
    return new Program(null, 0, 137, null, true, null);
  }

  /** Exits on its own after this time. */
  public static Program exitsAfter(Duration after, long exitCode) {
    return new Program(after, exitCode, 137, null, true, null);
  }

  /** Runs until it is stopped; its health check has its first result after {@code healthAfter}. */
  public static Program withHealthCheck(Duration healthAfter, boolean healthy) {
    return new Program(null, 0, 137, healthAfter, healthy, null);
  }

  /** Fails to start with this error message. */
  public static Program failsToStart(String startError) {
    return new Program(null, 127, 127, null, true, startError);
  }
}
