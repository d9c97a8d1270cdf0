package io.skep.agent.memory;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Scripts how the containers of an image behave in an {@link InMemoryEngine}.
 *
 * @param runTime how long a container runs before it exits with {@code exitCode}; null for forever
 * @param stopCode the exit code when it is stopped, such as 137 for SIGKILL
 * @param healthAfter the time until the first result of its health check; null if it has none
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

  public static Program exitsAfter(Duration after, long exitCode) {
    return new Program(after, exitCode, 137, null, true, null);
  }

  public static Program withHealthCheck(Duration healthAfter, boolean healthy) {
    return new Program(null, 0, 137, healthAfter, healthy, null);
  }

  public static Program failsToStart(String startError) {
    return new Program(null, 127, 127, null, true, startError);
  }
}
