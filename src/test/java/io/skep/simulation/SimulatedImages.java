package io.skep.simulation;

import io.skep.leader.nodework.ImageReplicator;
import io.skep.leader.nodework.ImageSender;
import io.skep.leader.nodework.Transfers.Outcome;
import io.skep.model.NodeId;
import io.skep.model.image.PinnedImage;
import io.skep.orchestrator.image.ImageDelivery.Route;
import io.skep.protocol.AgentAnswer;
import io.skep.protocol.AgentQuestion;
import io.skep.protocol.Cargo;
import io.skep.protocol.ImageCargo;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** The pinned images on the hosts, which the leader sends. */
final class SimulatedImages implements SimulatedNodeWork.Engines {
  final Set<NodeId> sickSenders = new HashSet<>();
  final Set<NodeId> fullDisks = new HashSet<>();
  final List<Route> sent = new ArrayList<>();

  /** How likely a transfer is to break on its way. */
  double breaks;

  private final Chance chance;
  private final Map<PinnedImage, Set<NodeId>> holders = new HashMap<>();

  SimulatedImages(SimulatedSwarm swarm) {
    this.chance = swarm.chance();
    SimulatedNodeWork.equip(swarm, this, _ -> List.of(new ImageSender(), new ImageReplicator()));
  }

  Set<NodeId> holders(PinnedImage image) {
    return holders.computeIfAbsent(image, _ -> new TreeSet<>());
  }

  @Override
  public AgentAnswer answer(SimulatedNode node, AgentQuestion question) {
    return new AgentAnswer.Pulled(
        holders(((AgentQuestion.KeepImage) question).image()).contains(node.id()));
  }

  @Override
  public Outcome carry(SimulatedNode from, SimulatedNode to, Cargo cargo) {
    Set<NodeId> have = holders(((ImageCargo) cargo).image());
    if (chance.in(breaks)) {
      return SimulatedNodeWork.BROKEN;
    }
    if (sickSenders.contains(from.id()) || !have.contains(from.id())) {
      return new Outcome(0, "input/output error", from.id());
    }
    if (fullDisks.contains(to.id())) {
      return new Outcome(0, "no space left", to.id());
    }
    have.add(to.id());
    sent.add(new Route(from.id(), to.id()));
    return new Outcome(1000, "", null);
  }
}
