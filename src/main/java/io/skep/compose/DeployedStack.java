package io.skep.compose;

import io.skep.model.spec.ServiceSpec;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The current state of a stack in the swarm, which decides how its Compose files are read.
 *
 * @param services the specs by full service name; empty for a new stack
 * @param formats how the files of each retained deployment that was not rolled back were read
 *     ({@link FileFormat#id}), newest first; an empty string for a deployment made by Skep 0.3.0
 */
public record DeployedStack(
    Map<String, ServiceSpec> services, List<String> formats, SwarmFacts swarm) {
  public static final DeployedStack NONE = new DeployedStack(Map.of(), List.of());

  public DeployedStack {
    services = Map.copyOf(services);
    formats = List.copyOf(formats);
  }

  public DeployedStack(Map<String, ServiceSpec> services, List<String> formats) {
    this(services, formats, SwarmFacts.ANY);
  }

  boolean hasComposeLabel() {
    return services.values().stream()
        .anyMatch(spec -> spec.label(FileFormat.LABEL).orElse("").equals("compose"));
  }

  /** The newest format other than Compose. Only Compose is also recorded in a service label. */
  Optional<String> lastNonComposeFormat() {
    return formats.stream().filter(format -> !format.equals(FileFormat.COMPOSE.id())).findFirst();
  }
}
