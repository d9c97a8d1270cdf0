package io.skep.simulation;

import io.skep.entity.volume.Volume;
import io.skep.entity.volume.VolumeEvent;
import io.skep.leader.DriverRequest;
import io.skep.model.Cause;
import io.skep.model.Meta;
import io.skep.model.Principal;
import io.skep.orchestrator.volume.VolumeCall;
import io.skep.orchestrator.volume.VolumeLoop;
import io.skep.orchestrator.volume.VolumePlanner;
import io.skep.state.Versioned;
import java.time.Duration;
import java.util.Optional;

/**
 * Simulates the actor of a {@link VolumeLoop} for one term. A call that has begun goes on when its
 * leader is deposed, and may take effect at the very end of its lease.
 */
final class SimulatedVolumeCalls {
  private static final Duration LOOK = Duration.ofMillis(200);

  private final SimulatedSwarm swarm;
  private final SimulatedLeader leader;
  private final SimulatedStorage storage;
  private final VolumeLoop loop;
  private final Duration begun;

  SimulatedVolumeCalls(SimulatedSwarm swarm, SimulatedLeader leader, SimulatedStorage storage) {
    this.swarm = swarm;
    this.leader = leader;
    this.storage = storage;
    this.loop = new VolumeLoop(swarm.view());
    this.begun = swarm.time().elapsed();
    leader.add(new VolumePlanner(), leader.commands());
    swarm.time().after(LOOK, this::look);
  }

  private Duration now() {
    return swarm.time().elapsed().minus(begun);
  }

  private void look() {
    if (leader.isAlive()) {
      loop.startDueCalls(swarm.view(), now()).forEach(this::make);
      swarm.time().after(LOOK, this::look);
    }
  }

  private void make(VolumeCall call) {
    DriverRequest request = DriverRequest.of(swarm.view(), call, _ -> "");
    Chance chance = swarm.chance();
    boolean slow = swarm.weather().slowest > 5 && chance.below(4) == 0;
    Duration way = chance.millis(slow ? (int) VolumeLoop.CALL_TIMEOUT.toMillis() - 1 : 50);
    swarm
        .time()
        .after(way, () -> end(call, call.asked() != null ? ask(request) : control(request)));
  }

  private Optional<VolumeEvent> control(DriverRequest request) {
    return Optional.of(request.execute(storage.drivers(null), 0));
  }

  private Optional<VolumeEvent> ask(DriverRequest request) {
    return swarm.nodes().stream()
        .filter(node -> node.id().equals(request.call().asked()) && node.isReachable())
        // A node reads nothing more from a session that it has replaced.
        .filter(_ -> leader.isAlive())
        .findFirst()
        .map(node -> node.answer(request.nodeRequest()))
        .filter(_ -> !swarm.chance().in(swarm.weather().loss))
        .flatMap(request::outcome);
  }

  private void end(VolumeCall call, Optional<VolumeEvent> outcome) {
    Versioned<Volume> entry = swarm.view().shared().volumes().all().get(call.volume());
    VolumeLoop.Result result = VolumeLoop.Result.UNKNOWN;
    if (outcome.isPresent() && entry != null) {
      Meta meta =
          new Meta(
              swarm.clock().instant(), Principal.system("volumes"), Cause.event(entry.index()));
      leader.commands().volume(call.volume(), call.recordCommand(outcome.get()), meta);
      result =
          outcome.get() instanceof VolumeEvent.VolumeFailed
              ? VolumeLoop.Result.FAILED
              : VolumeLoop.Result.DONE;
    }
    loop.recordResult(call, result, now());
  }
}
