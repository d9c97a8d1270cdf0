package io.skep.simulation;

import io.skep.automation.Autoscaler;
import io.skep.automation.CronPlanner;
import io.skep.automation.ImageTracker;
import io.skep.command.Commands;
import io.skep.entity.CommandResult;
import io.skep.model.Sealed;
import io.skep.model.limit.Limits;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Gives each leader of a swarm the product's schedules, autoscaler and image tracker. */
final class SimulatedAutomation {
  private static final Duration INTERVAL = Duration.ofSeconds(3);

  private final SimulatedSwarm swarm;
  private final Surroundings surroundings;
  private final Consumer<Situation> reached;

  /** The probability that the leader fails just before an automatic change is stored, or after. */
  double failover;

  SimulatedAutomation(
      SimulatedSwarm swarm, Surroundings surroundings, Consumer<Situation> reached) {
    this.swarm = swarm;
    this.surroundings = surroundings;
    this.reached = reached;
  }

  void start(SimulatedLeader leader) {
    Commands commands = GatedCommands.of(leader.commands(), new Failovers(leader));
    leader.add(new CronPlanner(Limits.DEFAULT), commands);
    Autoscaler autoscaler = new Autoscaler(Limits.DEFAULT, INTERVAL);
    new SimulatedLoop<>(autoscaler, surroundings::measure, swarm, commands, leader::isAlive)
        .start();
    ImageTracker tracker = new ImageTracker(Sealed::base64);
    new SimulatedLoop<>(tracker, surroundings::lookUp, swarm, commands, leader::isAlive).start();
  }

  private final class Failovers implements GatedCommands.Gate {
    private final SimulatedLeader leader;

    Failovers(SimulatedLeader leader) {
      this.leader = leader;
    }

    @Override
    public @Nullable CommandResult before() {
      strike(Situation.FAILOVER_BEFORE_STORING);
      return null;
    }

    @Override
    public CommandResult after(CommandResult result) {
      if (result instanceof CommandResult.Done) {
        strike(Situation.FAILOVER_AFTER_STORING);
      }
      return result;
    }

    private void strike(Situation situation) {
      if (leader.isAlive() && swarm.chance().in(failover)) {
        reached.accept(situation);
        swarm.killLeader();
      }
    }
  }
}
