package io.skep.state;

import io.skep.entity.node.Node;
import io.skep.model.NodeId;
import io.skep.model.Release;
import io.skep.model.spec.node.NodeDescription;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The progress of a Skep upgrade across the nodes. {@code format} is the version of the event
 * format that the swarm writes, and {@code newest} the highest that this release supports.
 */
public record UpgradeStatus(int format, int newest, List<NodeRelease> nodes) {
  /** The release that a node last reported, and the newest event format that it can read. */
  public record NodeRelease(String node, String role, String version, int format) {}

  /** Returns the status, with the nodes sorted by name. */
  public static UpgradeStatus of(SwarmView view) {
    return new UpgradeStatus(
        view.storageFormat(),
        Release.CURRENT.format(),
        view.nodes().entrySet().stream()
            .map(each -> of(each.getKey(), each.getValue().value()))
            .sorted(Comparator.comparing(NodeRelease::node))
            .toList());
  }

  private static NodeRelease of(NodeId id, Node node) {
    Optional<NodeDescription> description = Optional.ofNullable(node.description());
    return new NodeRelease(
        description.map(NodeDescription::hostname).orElse(id.value()),
        String.valueOf(node.spec().role()),
        node.release().version(),
        node.release().format());
  }

  /** Returns the names of the nodes that cannot read the newest format. */
  public List<String> outdatedNodes() {
    return nodes.stream().filter(each -> each.format() < newest).map(NodeRelease::node).toList();
  }
}
