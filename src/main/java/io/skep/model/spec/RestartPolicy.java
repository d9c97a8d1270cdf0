package io.skep.model.spec;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.skep.model.json.DockerJson;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** When and how often a task is replaced; times in nanoseconds. */
@DockerJson
public record RestartPolicy(
    @Nullable String condition,
    @Nullable Long delay,
    @Nullable Long maxAttempts,
    @Nullable Long window) {
  /** Swarm's delay, if the policy has none. */
  public static final Duration DEFAULT_DELAY = Duration.ofSeconds(5);

  private static final Duration MIN_PERIODIC_DELAY = Duration.ofMinutes(1);
  private static final RestartPolicy UNSET = new RestartPolicy(null, null, null, null);

  public static RestartPolicy of(@Nullable TaskSpec spec) {
    RestartPolicy policy = spec == null ? null : spec.restartPolicy();
    return policy == null ? UNSET : policy;
  }

  /** Returns the time between the end of a task and the start of its replacement. */
  public Duration delayOrDefault() {
    return delay == null ? DEFAULT_DELAY : Duration.ofNanos(delay);
  }

  /** Returns how many restarts are allowed; 0 if there is no limit. */
  public long attemptLimit() {
    return maxAttempts == null ? 0 : maxAttempts;
  }

  public boolean neverRestarts() {
    return RestartCondition.NONE.is(condition);
  }

  /** Whether a task outside a job is replaced even if it exits with 0. */
  public boolean alwaysRestarts() {
    return !neverRestarts() && !RestartCondition.ON_FAILURE.is(condition);
  }

  /** Whether the delay is so long that the program is evidently meant to run periodically. */
  @JsonIgnore
  public boolean isPeriodic() {
    return alwaysRestarts() && delayOrDefault().compareTo(MIN_PERIODIC_DELAY) >= 0;
  }

  /** Whether the program is meant to exit with 0, once or periodically. */
  public boolean expectsExit() {
    return !alwaysRestarts() || isPeriodic();
  }
}
