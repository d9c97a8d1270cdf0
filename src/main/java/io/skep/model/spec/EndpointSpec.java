package io.skep.model.spec;

import io.skep.model.Immutable;
import io.skep.model.json.DockerJson;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** How clients reach a service: by virtual IP or DNS, and by published ports. */
@DockerJson
public record EndpointSpec(@Nullable String mode, @Nullable List<PortConfig> ports) {
  public EndpointSpec {
    ports = Immutable.list(ports);
  }
}
