package io.skep.simulation;

import io.skep.entity.node.Node;
import io.skep.entity.node.NodeCommand;
import io.skep.model.NodeId;
import io.skep.model.spec.DrainDeadline;
import io.skep.model.spec.node.NodeRole;
import io.skep.model.spec.node.NodeSpec;
import io.skep.state.Versioned;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** What happens to the hosts of a story: users add, change and remove them, and they fail. */
final class Hosts {
  /** The number of things that {@link #fail} can do. */
  static final int FAULTS = 12;

  private static final List<String> DEADLINES = List.of("0", "10s", "2m", "2m");

  private final SimulatedSwarm swarm;
  private final Chance chance;
  private final RandomSpecs random;
  private int names;

  Hosts(SimulatedSwarm swarm) {
    this.swarm = swarm;
    this.chance = swarm.chance();
    this.random = new RandomSpecs(chance);
  }

  void join() {
    if (swarm.nodes().size() < 20) {
      NodeSpec spec = Specs.node("active", random.labels());
      swarm.join(spec, random.node("n" + names++));
    }
  }

  void joinManager() {
    swarm.join(
        Specs.node("active", random.labels()).withRole(NodeRole.MANAGER),
        random.node("n" + names++));
  }

  /** Restores the swarm on a new host. */
  Restore restore() {
    return Restore.of(swarm, random.node("n" + names++));
  }

  /** Decides how often leaders, the journal and the network fail from now on. */
  void darken() {
    swarm.troubles().deathAtEvent = chance.any(0.0, 0.0, 0.003, 0.03, 0.3, 1.0);
    swarm.troubles().notStored = chance.any(0.0, 0.0, 0.01, 0.1);
    swarm.troubles().answerLost = chance.any(0.0, 0.0, 0.01, 0.1);
    swarm.weather().loss = chance.any(0.0, 0.0, 0.02, 0.2);
    swarm.weather().doubling = chance.any(0.0, 0.02, 0.2);
    swarm.weather().slowest = chance.any(5, 50, 500, 3000);
  }

  /** Causes or ends the fault with this number, which is less than {@link #FAULTS}. */
  void fail(int fault) {
    switch (fault) {
      case 0 -> swarm.killLeader();
      case 1, 2 -> any(SimulatedNode::crashOne);
      case 3 -> any(node -> node.reachable(false));
      case 4, 5 -> any(node -> node.reachable(true));
      case 6 -> any(SimulatedNode::powerOff);
      case 7, 8 -> any(SimulatedNode::powerOn);
      case 9 -> any(SimulatedNode::restartAgent);
      case 10 -> any(SimulatedNode::troubleEngine);
      default -> lose();
    }
  }

  private void any(Consumer<SimulatedNode> action) {
    List<SimulatedNode> nodes = swarm.nodes();
    if (!nodes.isEmpty()) {
      action.accept(chance.oneOf(nodes));
    }
  }

  /** Removes a node, unless it is the last one or a manager. */
  void lose() {
    if (swarm.nodes().size() > 1) {
      any(
          node -> {
            if (isManager(node)) {
              return;
            }
            if (chance.half()) {
              node.leave();
              swarm.run(Duration.ofSeconds(1));
            } else {
              node.expelled();
            }
            swarm.users().node(node.id(), new NodeCommand.RemoveNode(true), swarm.user());
          });
    }
  }

  private boolean isManager(SimulatedNode node) {
    return swarm
        .view()
        .node(node.id())
        .filter(it -> NodeRole.MANAGER.is(it.value().spec().role()))
        .isPresent();
  }

  void changeAvailability() {
    any(node -> available(node, chance.any("active", "active", "pause", "drain")));
  }

  void drain() {
    any(node -> update(node.id(), spec -> Specs.node("drain", Map.of(DrainDeadline.LABEL, "2m"))));
  }

  void resumePaused() {
    swarm.nodes().stream()
        .filter(
            node ->
                swarm
                    .view()
                    .node(node.id())
                    .filter(it -> "pause".equals(it.value().spec().availability()))
                    .isPresent())
        .forEach(node -> available(node, "active"));
  }

  void relabel() {
    any(
        node -> {
          Map<String, String> labels = random.labels();
          update(node.id(), spec -> Specs.node(String.valueOf(spec.availability()), labels));
        });
  }

  private void available(SimulatedNode node, String to) {
    String deadline = DEADLINES.get(swarm.log().size() % DEADLINES.size());
    update(
        node.id(),
        spec -> {
          NodeSpec next = Specs.node(to, Objects.requireNonNullElse(spec.labels(), Map.of()));
          return to.equals("drain") ? DrainDeadline.draining(next, deadline) : next;
        });
  }

  private void update(NodeId id, UnaryOperator<NodeSpec> how) {
    Node node = swarm.view().node(id).map(Versioned::value).orElseThrow();
    swarm
        .users()
        .node(
            id, new NodeCommand.UpdateNode(how.apply(node.spec()), node.revision()), swarm.user());
  }

  /** Ends all faults. A few hosts stay off, or drained, for good. */
  void makePeace() {
    swarm.trace().word("peace");
    swarm.troubles().deathAtEvent = 0;
    swarm.troubles().notStored = 0;
    swarm.troubles().answerLost = 0;
    swarm.weather().loss = 0;
    swarm.weather().doubling = 0;
    swarm.weather().slowest = 5;
    for (SimulatedNode node : swarm.nodes()) {
      if (chance.below(8) == 0) {
        node.powerOff();
        continue;
      }
      node.powerOn();
      node.reachable(true);
      if (chance.below(8) > 0) {
        available(node, "active");
      }
    }
  }
}
