package io.skep.compose;

import io.skep.model.spec.ServiceSpec;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What a swarm has of a stack, which decides how its files are read.
 *
 * @param services by their full names; empty for a new stack
 * @param formats the {@link FileFormat#word} of each of its deployments that is still known and was
 *     not taken back, the newest first; empty for one that Skep 0.3.0 has made
 */
public record DeployedStack(
    Map<String, ServiceSpec> services, List<String> formats, SwarmFacts swarm) {
  /** A stack that is not deployed. */
  public static final DeployedStack NONE = new DeployedStack(Map.of(), List.of());

  /** Copies the collections. */
  public DeployedStack {
    services = Map.copyOf(services);
    formats = List.copyOf(formats);
  }

  /** A stack in {@link SwarmFacts#ANY}. */
  public DeployedStack(Map<String, ServiceSpec> services, List<String> formats) {
    this(services, formats, SwarmFacts.ANY);
  }

  boolean isOfCompose() {
    return services.values().stream()
        .anyMatch(spec -> spec.label(FileFormat.LABEL).orElse("").equals("compose"));
  }

  /** Returns the last format that leaves no label, so that only its deployment tells it. */
  Optional<String> lastUnlabelled() {
    return formats.stream().filter(word -> !word.equals(FileFormat.COMPOSE.word())).findFirst();
  }
}
