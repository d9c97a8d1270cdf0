package io.skep.diagnosis.network;

import io.skep.dispatcher.NetworkFeed;
import io.skep.entity.node.Node;
import io.skep.entity.node.NodeStatus;
import io.skep.model.NodeId;
import io.skep.model.spec.node.NodeCondition;
import io.skep.model.spec.node.NodeDescription;
import io.skep.protocol.NetworkUpdate.Peer;
import io.skep.state.SwarmView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Finds the faults that cut a node off from all others, from the managers' state alone. */
final class NodeFaults {
  private static final String PACKAGES = "nftables iptables util-linux";

  private final SwarmView view;

  NodeFaults(SwarmView view) {
    this.view = view;
  }

  String nameOrId(NodeId id) {
    return NetworkFeed.peer(view, id)
        .map(Peer::name)
        .filter(name -> !name.isEmpty())
        .orElse(id.value());
  }

  /** The nodes that can send and receive probes. */
  List<Peer> probeableNodes() {
    return view.nodes().entrySet().stream()
        .filter(node -> fault(node.getKey(), node.getValue().value()).isEmpty())
        .flatMap(node -> NetworkFeed.peer(view, node.getKey()).stream())
        .filter(peer -> !peer.address().isEmpty())
        .toList();
  }

  /** The faults of nodes that are down or cannot run networks; skips those being promoted. */
  List<NetworkFault> nodeFaults() {
    return view.nodes().entrySet().stream()
        .filter(node -> !NodeStatus.PROMOTED.equals(node.getValue().value().status().message()))
        .flatMap(node -> fault(node.getKey(), node.getValue().value()).stream())
        .toList();
  }

  /** Reports wrong clocks, because certificates and the order of events depend on them. */
  List<NetworkFault> clockFaults(Map<NodeId, Duration> offsets) {
    List<NetworkFault> faults = new ArrayList<>();
    offsets.forEach(
        (id, offset) ->
            faults.add(
                new NetworkFault(
                    nameOrId(id),
                    "",
                    "its clock is %d s %s"
                        .formatted(
                            offset.abs().toSeconds(), offset.isNegative() ? "behind" : "ahead"),
                    "set it, and keep it right: timedatectl set-ntp true")));
    return faults;
  }

  private Optional<NetworkFault> fault(NodeId id, Node node) {
    if (!node.isReady()) {
      String message = Objects.requireNonNullElse(node.status().message(), "");
      return Optional.of(
          new NetworkFault(
              nameOrId(id),
              "",
              "is " + node.status().state() + (message.isEmpty() ? "" : ": " + message),
              notReadyRemedy(id, node)));
    }
    Optional<NodeCondition> addressChanged = node.condition(NodeCondition.Type.ADDRESS_CHANGED);
    if (addressChanged.isPresent()) {
      return Optional.of(
          new NetworkFault(
              nameOrId(id), "", "has lost its address", addressChanged.get().message()));
    }
    return missingRequirement(node)
        .map(
            reason ->
                new NetworkFault(
                    nameOrId(id),
                    "",
                    reason,
                    reason.contains("the program")
                        ? "apt install " + PACKAGES + ", then restart its daemon"
                        : "see the requirements in docs/requirements.md"));
  }

  /**
   * Returns the remedy for a node that is not ready. It never advises starting a manager from
   * before a restore or a forced new cluster, which would compete with the current managers.
   */
  private String notReadyRemedy(NodeId id, Node node) {
    String remove =
        node.managerStatus() == null
            ? "docker node rm --force " + id
            : "docker node demote " + id + " && docker node rm --force " + id;
    if (NodeStatus.OMITTED_BY_RESTORE.equals(node.status().message())) {
      return "it belongs to the swarm before the restore; remove it: " + remove;
    }
    // Each --force-new-cluster and each restore from a backup adds a "branch" to the event log.
    boolean wasForcedOrRestored =
        view.cluster() != null && !view.cluster().value().branches().isEmpty();
    return "start its daemon"
        + (wasForcedOrRestored && node.managerStatus() == null
            ? " (never that of a manager which a forced cluster has demoted)"
            : "")
        + ", and run \"skep health\" there; if it runs, its log says why it reaches no manager; if it is gone for good, remove the node: "
        + remove;
  }

  /** What the node reports as missing for overlay networks; empty if nothing. */
  static Optional<String> missingRequirement(Node node) {
    return Optional.ofNullable(node.description()).flatMap(NodeDescription::networksMissingReason);
  }
}
