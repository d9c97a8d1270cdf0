package io.skep.model.spec.container;

import io.skep.model.Immutable;
import io.skep.model.json.DockerJson;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A driver's name and options. Used for log drivers, and also for volume and secret drivers. */
@DockerJson
public record LogDriver(@Nullable String name, @Nullable Map<String, String> options) {
  public LogDriver {
    options = Immutable.sorted(options);
  }
}
