package io.skep.model.spec;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.skep.model.json.DockerJson;
import io.skep.model.json.OmitZero;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** How an update or a rollback proceeds; times in nanoseconds, the ratio from 0 to 1. */
@DockerJson
public record UpdateConfig(
    long parallelism,
    @OmitZero long delay,
    @Nullable String failureAction,
    @OmitZero long monitor,
    double maxFailureRatio,
    @JsonInclude @Nullable String order) {
  public static final Duration DEFAULT_MONITOR = Duration.ofSeconds(5);

  /** Returns how long a new task must run to count as successful. */
  public Duration monitorOrDefault() {
    return monitor == 0 ? DEFAULT_MONITOR : Duration.ofNanos(monitor);
  }

  /** Returns Swarm's defaults, with this monitoring time in nanoseconds. */
  public static UpdateConfig of(long monitor) {
    return new UpdateConfig(
        1, 0, FailureAction.PAUSE.toString(), monitor, 0, UpdateOrder.STOP_FIRST.toString());
  }
}
