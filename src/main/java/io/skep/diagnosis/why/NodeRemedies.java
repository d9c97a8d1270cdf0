package io.skep.diagnosis.why;

import io.skep.audit.history.DisplayNames;
import io.skep.diagnosis.health.HostRemedies;
import io.skep.diagnosis.verdict.HealthVerdict;
import io.skep.entity.node.Node;
import io.skep.entity.node.NodeStatus;
import io.skep.model.NodeId;
import io.skep.model.SlotData;
import io.skep.model.display.PlainText;
import io.skep.model.spec.node.Maintenance;
import io.skep.model.spec.node.NodeRole;
import io.skep.state.BlockedNodes;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** The commands that {@code skep why} suggests to bring a node back into service. */
final class NodeRemedies {
  private NodeRemedies() {}

  /** Returns the commands for the first visible node that cannot start a task with networks. */
  static Optional<List<String>> forFirstUnavailable(WhyContext context, Stream<NodeId> nodes) {
    return nodes
        .flatMap(
            id ->
                context
                    .readableNode(id)
                    .filter(node -> !isGone(node))
                    .filter(
                        node ->
                            !node.isReady()
                                || !node.isActive()
                                || BlockedNodes.preventingStart(node, true).findAny().isPresent())
                    .map(node -> of(context.view(), id, node))
                    .stream())
        .findFirst();
  }

  /** Returns the commands; none if the node is healthy. */
  static List<String> of(SwarmView view, NodeId id, Node node) {
    String name = ShellWords.node(view, id);
    String host = PlainText.line(new DisplayNames(view).node(id));
    String remove = "docker node rm " + name + "  # removes its old entry";
    List<String> removal =
        NodeRole.MANAGER.is(node.spec().role())
            ? List.of("docker node demote " + name, remove)
            : List.of(remove);
    if (hasRejoined(view, node)) {
      return removal;
    }
    if (isGone(node)) {
      return Stream.concat(Stream.of(joinCommand(host)), removal.stream()).toList();
    }
    // Labelled as briefly down, as for a reboot; the command resumes that maintenance.
    if (Maintenance.isEnabled(node.spec()) && !(node.isReady() && node.isActive())) {
      return List.of(
          Maintenance.resumeCommand(node.spec())
              + "  # has taken "
              + host
              + " out; if it was interrupted, this goes on",
          "skep doctor  # on " + host + ", if it does not come back");
    }
    // The node is only briefly not ready. The task count (0) does not matter for such a node.
    if (!node.isReady() && !HealthVerdict.ofNode(node, 0).needsAttention()) {
      return List.of("docker node ls  # shows when the change is over");
    }
    if (!node.isReady()) {
      return List.of(
          node.conditions().isEmpty()
              ? "skep doctor  # on " + host + ", if its daemon runs"
              : HostRemedies.of(node.conditions().getFirst().message(), host)
                  + ", if its daemon runs",
          "systemctl start skep  # on "
              + host
              + ", if it does not; for a lost host, see docs/backup.md");
    }
    if (!node.conditions().isEmpty()) {
      return List.of(HostRemedies.of(node.conditions().getFirst().message(), host));
    }
    if (node.isUnreachableManager()) {
      return List.of("skep doctor  # on " + host);
    }
    return node.isActive()
        ? List.of()
        : List.of(
            "docker node update --availability active " + name + "  # lets it take tasks again");
  }

  static String joinCommand(String host) {
    return "docker swarm join-token worker  # prints the command with which "
        + PlainText.line(host)
        + " joins as a new node";
  }

  /** Whether the host that has a replica's local volumes is no longer in the swarm. */
  static boolean hasDataHostLeft(SwarmView view, SlotData.Home dataHost) {
    return view.nodes().entrySet().stream()
        .filter(each -> !isGone(each.getValue().value()))
        .noneMatch(
            each ->
                each.getKey().equals(dataHost.node())
                    || dataHost.isSameHost(
                        DisplayNames.hostname(each.getValue().value()),
                        each.getValue().value().status().address()));
  }

  /** Whether the down node's host has joined as a new node, which inherits its volumes. */
  private static boolean hasRejoined(SwarmView view, Node old) {
    return old.isDown()
        && view.nodes().values().stream()
            .map(Versioned::value)
            .filter(Node::isReady)
            .filter(node -> Objects.equals(node.status().address(), old.status().address()))
            .anyMatch(node -> DisplayNames.hostname(node).equals(DisplayNames.hostname(old)));
  }

  /** Whether the node is out of the swarm, so that starting its daemon would not help. */
  private static boolean isGone(Node node) {
    String message = node.status().message();
    return NodeStatus.LEFT_SWARM_MESSAGE.equals(message)
        || NodeStatus.OMITTED_BY_RESTORE.equals(message);
  }
}
