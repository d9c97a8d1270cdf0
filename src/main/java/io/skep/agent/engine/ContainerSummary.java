package io.skep.agent.engine;

import io.skep.model.Immutable;
import java.util.Map;
import java.util.Set;

/**
 * A container in the Docker Engine's list. Its {@code image} is a name, or an ID if the name has
 * since moved to another image.
 */
public record ContainerSummary(
    String id,
    String name,
    String image,
    Map<String, String> labels,
    boolean running,
    Set<String> writableVolumes) {
  public ContainerSummary {
    labels = Immutable.sortedOrEmpty(labels);
    writableVolumes = Set.copyOf(writableVolumes);
  }

  /** Returns the value of a label; empty if the container does not have it. */
  public String label(String name) {
    return labels.getOrDefault(name, "");
  }
}
