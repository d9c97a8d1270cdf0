package io.skep.state;

import io.skep.entity.node.Node;
import io.skep.model.NodeId;
import io.skep.model.Release;
import io.skep.model.spec.node.NodeDescription;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * How far an upgrade is.
 *
 * @param format that of the swarm's events
 * @param newest the newest format of this release
 */
public record UpgradeStatus(int format, int newest, List<NodeRelease> nodes) {
  /** What a node ran when it last described itself. */
  public record NodeRelease(String node, String role, String version, int format) {}

  /** Returns the status, with the nodes in the order of their names. */
  public static UpgradeStatus of(SwarmView view) {
    return new UpgradeStatus(
        view.format(),
        Release.CURRENT.format(),
        view.nodes().entrySet().stream()
            .map(each -> of(each.getKey(), each.getValue().value()))
            .sorted(Comparator.comparing(NodeRelease::node))
            .toList());
  }

  private static NodeRelease of(NodeId id, Node node) {
    Optional<NodeDescription> said = Optional.ofNullable(node.description());
    return new NodeRelease(
        said.map(NodeDescription::hostname).orElse(id.value()),
        String.valueOf(node.spec().role()),
        node.release().version(),
        node.release().format());
  }

  /** The names of the nodes that cannot read the newest format. */
  public List<String> behind() {
    return nodes.stream().filter(each -> each.format() < newest).map(NodeRelease::node).toList();
  }
}
