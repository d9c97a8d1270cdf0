package io.skep.model.spec.container;

import io.skep.model.Immutable;
import io.skep.model.json.DockerJson;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A driver and its options, for logs, volumes, and the like. */
@DockerJson
public record LogDriver(@Nullable String name, @Nullable Map<String, String> options) {
  /** Copies its collections. */
  public LogDriver {
    options = Immutable.sorted(options);
  }
}
