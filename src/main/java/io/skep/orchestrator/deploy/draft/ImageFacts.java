package io.skep.orchestrator.deploy.draft;

import io.skep.model.NodeId;
import io.skep.model.image.FoundImage;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What the nodes have reported about the images of a stack: which of the images each responding
 * node has, and, by service name, the registry's response to each node that queried it.
 */
public record ImageFacts(
    Map<NodeId, List<FoundImage>> imagesByNode, Map<String, List<RegistryResponse>> registries) {
  /** A registry's response to one node's credentials; the error is empty if the node can pull. */
  public record RegistryResponse(NodeId node, String error) {}

  public static final ImageFacts NONE = new ImageFacts(Map.of(), Map.of());

  Optional<FoundImage> find(NodeId node, String name) {
    return imagesByNode.getOrDefault(node, List.of()).stream()
        .filter(it -> it.name().equals(name))
        .findFirst();
  }

  boolean lacks(NodeId node, String name) {
    return imagesByNode.containsKey(node) && find(node, name).isEmpty();
  }
}
