package io.skep.api;

import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.LocalNodeStatus;
import io.skep.entity.node.ManagerStatus;
import io.skep.entity.node.Node;
import io.skep.entity.node.NodeCommand;
import io.skep.entity.node.NodeCommand.JoinNode;
import io.skep.entity.node.NodeCommand.SetManagerStatus;
import io.skep.entity.node.NodeCommand.SetNodeStatus;
import io.skep.entity.node.NodeState;
import io.skep.entity.node.NodeStatus;
import io.skep.model.Cause;
import io.skep.model.Meta;
import io.skep.model.NodeId;
import io.skep.model.Principal;
import io.skep.model.spec.node.NodeSpec;
import io.skep.model.spec.node.TlsInfo;
import io.skep.state.Versioned;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Four daemons and their swarm. Changes of roles take effect at once. */
final class GoldenFleet {
  private static final String MANAGER = "manager";

  private final GoldenWorld world = new GoldenWorld();
  private final List<NodeId> seniority = new ArrayList<>();
  private final Map<String, GoldenMember> members =
      Map.of(
          "node1", new GoldenMember(this, "node1", "10.201.1.2"),
          "node2", new GoldenMember(this, "node2", "10.201.1.3"),
          "node3", new GoldenMember(this, "node3", "10.201.1.4"),
          "node4", new GoldenMember(this, "node4", "10.201.1.5"));

  GoldenWorld world() {
    return world;
  }

  GoldenMember member(String name) {
    return Objects.requireNonNull(members.get(name), name);
  }

  private ActiveSwarm swarm() {
    return world.activeSwarm().orElseThrow();
  }

  private Optional<Node> node(NodeId id) {
    return world.activeSwarm().flatMap(in -> in.view().current().node(id)).map(Versioned::value);
  }

  Optional<ManagerStatus> managerStatus(NodeId id) {
    return node(id).map(Node::managerStatus);
  }

  List<LocalNodeStatus.Manager> managers() {
    List<LocalNodeStatus.Manager> all = new ArrayList<>();
    swarm()
        .view()
        .current()
        .nodes()
        .forEach(
            (id, entry) -> {
              ManagerStatus status = entry.value().managerStatus();
              if (status != null && "reachable".equals(status.reachability())) {
                all.add(new LocalNodeStatus.Manager(id.value(), status.address()));
              }
            });
    return all;
  }

  NodeId join(String hostname, String address, String token) {
    NodeId id = new NodeId(swarm().ids().next());
    var cluster = Objects.requireNonNull(swarm().view().current().cluster()).value();
    boolean manages = swarm().secretBox().decrypt(cluster.managerToken()).equals(token);
    order(
        id,
        new JoinNode(
            new NodeSpec(null, Map.of(), manages ? MANAGER : "worker", "active"),
            GoldenWorld.description(hostname, new TlsInfo("PEM", "subject", "key")),
            new NodeStatus(NodeState.READY, null, address),
            null));
    settle();
    return id;
  }

  void set(NodeId id, NodeStatus status) {
    order(id, new SetNodeStatus(status));
  }

  void set(NodeId id, ManagerStatus status) {
    order(id, new SetManagerStatus(status));
  }

  private void order(NodeId id, NodeCommand command) {
    Meta meta = new Meta(Instant.now(), Principal.node(id), Cause.command("3", "a test"));
    swarm().commands().node(id, command, meta);
  }

  /** Gives each node the role in its spec, and elects a leader. */
  void settle() {
    if (world.activeSwarm().isEmpty()) {
      return;
    }
    swarm()
        .view()
        .current()
        .nodes()
        .forEach(
            (id, entry) -> {
              boolean manages = MANAGER.equals(entry.value().spec().role());
              ManagerStatus now = entry.value().managerStatus();
              if (manages && now == null) {
                String address = entry.value().status().address() + ":2377";
                set(id, new ManagerStatus(false, "reachable", address));
                seniority.add(id);
              } else if (manages && !seniority.contains(id)) {
                seniority.add(id);
              } else if (!manages && now != null) {
                order(id, new SetManagerStatus(null));
                seniority.remove(id);
              }
            });
    elect();
    world.settle();
  }

  /** Elects the node that has been a manager for the longest time. */
  private void elect() {
    List<NodeId> managers = seniority.stream().filter(id -> managerStatus(id).isPresent()).toList();
    if (managers.stream().noneMatch(id -> managerStatus(id).orElseThrow().leader())) {
      String address = managerStatus(managers.getFirst()).orElseThrow().address();
      set(managers.getFirst(), new ManagerStatus(true, "reachable", address));
    }
  }
}
