package io.skep.model.spec.container;

import io.skep.model.Immutable;
import io.skep.model.json.DockerJson;
import io.skep.model.json.OmitZero;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The health check of a container; times in nanoseconds. */
@DockerJson
public record Healthcheck(
    @Nullable List<String> test,
    @OmitZero long interval,
    @OmitZero long timeout,
    @OmitZero long startPeriod,
    @OmitZero long startInterval,
    @OmitZero long retries) {
  public Healthcheck {
    test = Immutable.list(test);
  }
}
