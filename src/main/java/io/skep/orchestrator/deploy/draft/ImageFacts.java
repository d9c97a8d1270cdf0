package io.skep.orchestrator.deploy.draft;

import io.skep.model.NodeId;
import io.skep.model.image.FoundImage;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What nodes have answered about the images of a stack.
 *
 * @param found for each node that has answered, those of the images that it has
 * @param registries by the name of a service, what its registry has told each node that was asked
 */
public record ImageFacts(Map<NodeId, List<FoundImage>> found, Map<String, List<Said>> registries) {
  /** What a registry has told a node for one login; empty if it could pull the image. */
  public record Said(NodeId node, String error) {}

  /** Before any question. */
  public static final ImageFacts NONE = new ImageFacts(Map.of(), Map.of());

  Optional<FoundImage> on(NodeId node, String name) {
    return found.getOrDefault(node, List.of()).stream()
        .filter(it -> it.name().equals(name))
        .findFirst();
  }

  boolean lacks(NodeId node, String name) {
    return found.containsKey(node) && on(node, name).isEmpty();
  }
}
