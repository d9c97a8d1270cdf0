package io.skep.agent.engine;

import io.skep.model.Immutable;
import java.util.Map;
import java.util.Set;

/**
 * A container as it appears in a list.
 *
 * @param image the name of its image, or the id if that name now stands for another
 * @param writableVolumes the names of the volumes that it may write to
 */
public record ContainerSummary(
    String id,
    String name,
    String image,
    Map<String, String> labels,
    boolean running,
    Set<String> writableVolumes) {
  /** Copies the collections. */
  public ContainerSummary {
    labels = Immutable.sortedOrEmpty(labels);
    writableVolumes = Set.copyOf(writableVolumes);
  }

  /** Returns the value of a label; empty if the container does not have it. */
  public String label(String name) {
    return labels.getOrDefault(name, "");
  }
}
