package io.skep.simulation;

import io.skep.entity.move.MoveCommand;
import io.skep.entity.move.MoveEvent;
import io.skep.entity.node.NodeCommand;
import io.skep.model.Cause;
import io.skep.model.Meta;
import io.skep.model.MoveId;
import io.skep.model.NodeId;
import io.skep.model.Principal;
import io.skep.orchestrator.move.MoveStep;
import io.skep.orchestrator.move.MoveSteps;
import io.skep.protocol.AgentQuestion;
import io.skep.protocol.VolumeCargo;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * Simulates the duty that carries out {@link MoveSteps}, for one term. What it has asked a node for
 * may still happen after its leader is deposed.
 */
final class SimulatedMoves {
  private static final Duration LOOK = Duration.ofMillis(200);

  private final SimulatedSwarm swarm;
  private final SimulatedLeader leader;
  private final MoveDisks disks;
  private final Set<MoveId> busy = new HashSet<>();
  private final Map<Long, Duration> failingSince = new HashMap<>();

  SimulatedMoves(SimulatedSwarm swarm, SimulatedLeader leader, MoveDisks disks) {
    this.swarm = swarm;
    this.leader = leader;
    this.disks = disks;
    swarm.time().after(LOOK, this::look);
  }

  private void look() {
    if (leader.isAlive()) {
      for (MoveId id : new TreeSet<>(swarm.view().shared().moves().underWay().keySet())) {
        MoveSteps.of(swarm.view(), id)
            .filter(_ -> busy.add(id))
            .ifPresent(
                it ->
                    later(
                        it,
                        it.tidying()
                            .filter(_ -> swarm.chance().half())
                            .<MoveStep>map(step -> step)
                            .orElse(it.next())));
      }
      swarm.time().after(LOOK, this::look);
    }
  }

  private void later(MoveSteps steps, MoveStep step) {
    int longest = step instanceof MoveStep.Copy ? swarm.chance().any(50, 3000, 20_000) : 0;
    swarm
        .time()
        .after(
            swarm.chance().millis(longest + swarm.weather().slowest),
            () ->
                perform(steps, step)
                    .ifPresentOrElse(next -> later(steps, next), () -> busy.remove(steps.id())));
  }

  private Optional<MoveStep> perform(MoveSteps steps, MoveStep step) {
    long version = steps.entry().index();
    int part = steps.move().part();
    List<String> volumes = steps.move().present().volumes();
    Meta meta = new Meta(swarm.clock().instant(), Principal.system("mover"), Cause.event(version));
    switch (step) {
      case MoveStep.Wait _ -> {}
      case MoveStep.Tell(MoveCommand command) -> leader.commands().move(steps.id(), command, meta);
      case MoveStep.Drain(NodeCommand.UpdateNode update) ->
          leader.commands().node(steps.move().spec().from().id(), update, meta);
      case MoveStep.Copy(boolean last) -> {
        return copy(steps, new VolumeCargo(steps.name(), version, volumes, last));
      }
      case MoveStep.Adopt(NodeId node) -> {
        AgentQuestion order = new AgentQuestion.AdoptVolumes(steps.name(), version, volumes);
        return order(steps, node, order, steps::moved);
      }
      case MoveStep.SetAside(NodeId node, int moved) -> {
        AgentQuestion order =
            new AgentQuestion.SetVolumesAside(
                steps.name(moved), version, steps.move().spec().parts().get(moved).volumes(), "");
        return order(steps, node, order, names -> new MoveEvent.OldCopyKept(moved, names))
            .filter(next -> next instanceof MoveStep.Tell(MoveCommand.FinishPhase _));
      }
      case MoveStep.Discard(NodeId node) -> {
        AgentQuestion order =
            new AgentQuestion.DiscardVolumes(
                steps.name(),
                version,
                steps.unseen(
                    reach(steps.move().spec().from().id())
                        .map(it -> disks.survey(it, volumes))
                        .orElse(null)));
        return order(steps, node, order, kept -> new MoveEvent.CopyDiscarded(part, kept));
      }
    }
    return Optional.empty();
  }

  private Optional<SimulatedNode> reach(NodeId id) {
    return swarm.nodes().stream().filter(it -> it.id().equals(id) && it.isReachable()).findFirst();
  }

  /** Returns the steps by the present view, unless the phase has ended. */
  private Optional<MoveSteps> still(MoveSteps steps) {
    return MoveSteps.of(swarm.view(), steps.id())
        .filter(now -> now.entry().index() == steps.entry().index() && leader.isAlive());
  }

  private Optional<MoveStep> copy(MoveSteps steps, VolumeCargo cargo) {
    SimulatedNode from = reach(steps.move().spec().from().id()).orElse(null);
    SimulatedNode to = reach(steps.move().present().to().id()).orElse(null);
    if (from == null || to == null) {
      return failure(steps, "a node is silent", false);
    }
    String error = disks.copy(from, to, cargo);
    if (!error.isEmpty()) {
      return failure(steps, error, true);
    }
    return still(steps)
        .map(
            now ->
                cargo.last()
                    ? now.verified()
                    : now.copied(
                        disks.survey(from, cargo.volumes()), disks.survey(to, cargo.volumes())));
  }

  private Optional<MoveStep> order(
      MoveSteps steps,
      NodeId node,
      AgentQuestion order,
      Function<Map<String, String>, MoveEvent.Step> done) {
    Optional<Map<String, String>> names = reach(node).flatMap(it -> disks.obey(it, order));
    return names.isPresent() && !swarm.chance().in(swarm.weather().loss)
        ? Optional.of(MoveSteps.finish(done.apply(names.get())))
        : failure(steps, "it does not answer", false);
  }

  private Optional<MoveStep> failure(MoveSteps steps, String why, boolean lasting) {
    Duration now = swarm.time().elapsed();
    Duration since = failingSince.computeIfAbsent(steps.entry().index(), _ -> now);
    return still(steps).map(it -> it.failed(why, lasting, now.minus(since)));
  }
}
