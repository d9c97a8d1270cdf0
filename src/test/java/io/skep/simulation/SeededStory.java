package io.skep.simulation;

import io.skep.state.LoggedEvent;
import java.util.List;
import java.util.Optional;
import java.util.function.LongFunction;
import java.util.stream.LongStream;

/** Random commands and faults in a simulated swarm, and then a quiet time in which it settles. */
abstract class SeededStory {
  final long seed;
  final SimulatedSwarm swarm;
  final Chance chance;

  SeededStory(long seed, SimulatedSwarm swarm) {
    this.seed = seed;
    this.swarm = swarm;
    chance = swarm.chance();
  }

  abstract void trouble();

  abstract void peace();

  /** Whether the story of one of the first seeds breaks this law. */
  static boolean breaks(String law, long seeds, LongFunction<SeededStory> story) {
    return LongStream.rangeClosed(1, seeds)
        .anyMatch(seed -> story.apply(seed).run().filter(it -> it.law().equals(law)).isPresent());
  }

  /** Tells the story, and returns the law that it breaks. */
  Optional<Simulate.Broken> run() {
    try {
      trouble();
      peace();
      Replay.check(log(), swarm.view(), chance.below(8) == 0);
      return Optional.empty();
    } catch (LawBroken e) {
      return Optional.of(new Simulate.Broken(seed, e, swarm.trace().toString()));
    }
  }

  List<LoggedEvent> log() {
    return swarm.log().log();
  }
}
