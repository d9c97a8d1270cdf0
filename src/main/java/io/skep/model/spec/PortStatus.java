package io.skep.model.spec;

import io.skep.model.Immutable;
import io.skep.model.json.DockerJson;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Ports that a task publishes on its host. */
@DockerJson
public record PortStatus(@Nullable List<PortConfig> ports) {
  public PortStatus {
    ports = Immutable.list(ports);
  }
}
