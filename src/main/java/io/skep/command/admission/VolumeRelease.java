package io.skep.command.admission;

import io.skep.entity.volume.Attachment;
import io.skep.entity.volume.Volume;
import io.skep.entity.volume.VolumeRejection;
import io.skep.state.SwarmView;
import io.skep.state.Volumes;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The plan for a user's request to force a cluster volume off nodes that cannot confirm the
 * unmount. {@link VolumeRules} then checks that no known task loses its access.
 */
public sealed interface VolumeRelease {
  /** The attachments (each the volume's presence on one node) to end; not empty. */
  record Planned(List<Attachment> attachments) implements VolumeRelease {}

  record Refused(String message) implements VolumeRelease {}

  /**
   * Chooses the attachments to end. {@code node} is a hostname, a node id or a prefix of one; empty
   * means all nodes that are down or removed, unless their hosts have rejoined. With {@code
   * withoutDriver}, the user declares the volume detached, so the driver is not called.
   */
  static VolumeRelease of(SwarmView view, Volume volume, String node, boolean withoutDriver) {
    if (volume.suspended()) { // no driver calls after a restore of the swarm
      return new Refused(new VolumeRejection.Suspended(volume.name()).message());
    }
    List<Attachment> matching = matching(volume.attachmentsWithAccess(), node);
    List<Attachment> onDownNodes =
        matching.stream()
            .filter(each -> view.node(each.node()).map(it -> it.value().isDown()).orElse(true))
            .toList();
    // Prefers down nodes, because a host that has rejoined has the same name as its old node.
    // unmountingNode() is present if the host has rejoined, and so can unmount the volume itself.
    List<Attachment> selected =
        node.isEmpty()
            ? onDownNodes.stream()
                .filter(each -> Volumes.unmountingNode(view, volume, each).isEmpty())
                .toList()
            : onDownNodes.isEmpty() ? matching : onDownNodes;
    if (selected.isEmpty()) {
      return new Refused(
          "volume %s is %s (it is attached to %s)"
              .formatted(
                  volume.name(),
                  node.isEmpty() ? "on no node that is down or removed" : "not attached to " + node,
                  volume.attachmentsWithAccess().isEmpty()
                      ? "no node"
                      : hosts(volume.attachmentsWithAccess())));
    }
    if (!node.isEmpty() && selected.size() > 1) {
      return new Refused(
          "node %s is ambiguous (expected: one of the IDs %s)"
              .formatted(
                  node,
                  selected.stream()
                      .map(each -> each.node().value())
                      .collect(Collectors.joining(", "))));
    }
    // In the phases after UNMOUNTING, the driver is already detaching the volume.
    List<Attachment> releasable =
        selected.stream()
            .filter(
                each -> withoutDriver || each.phase().compareTo(Attachment.Phase.UNMOUNTING) <= 0)
            .toList();
    return releasable.isEmpty()
        ? new Refused(
            ("volume %s is already being detached from %s; if its driver cannot do that, detach it"
                    + " at the storage and add --without-driver")
                .formatted(volume.name(), hosts(selected)))
        : new Planned(releasable);
  }

  private static List<Attachment> matching(List<Attachment> all, String node) {
    List<Attachment> byName =
        all.stream().filter(each -> each.host().hostname().equals(node)).toList();
    return node.isEmpty() || byName.isEmpty()
        ? all.stream().filter(each -> each.node().value().startsWith(node)).toList()
        : byName;
  }

  private static String hosts(List<Attachment> attachments) {
    return attachments.stream()
        .map(each -> each.host().hostname())
        .collect(Collectors.joining(", "));
  }
}
