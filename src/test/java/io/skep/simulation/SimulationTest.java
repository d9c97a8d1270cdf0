package io.skep.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.testdata.Seeds;
import org.junit.jupiter.api.Test;

/**
 * Simulates random users, failing tasks and nodes, and changes of the leader. After the faults end,
 * the swarm must reach its desired state.
 */
final class SimulationTest {
  private static final int SEEDS = Integer.getInteger("skep.simulation.seeds", 1_000);
  private static final long FROM = Long.getLong("skep.simulation.from", 1);
  private static final int ENOUGH = 3;

  @Test
  void whateverHappensAllLawsHoldAndTheSwarmConvergesOncePeaceReturns() {
    assertThat(Simulate.run(Simulate.Part.CORE, FROM, SEEDS, ENOUGH, Simulate.STEPS)).isEmpty();
  }

  @Test
  void theLawsAlsoHoldWhileHostsAreSick() {
    assertThat(Simulate.run(Simulate.Part.SICKNESS, FROM, SEEDS / 4, ENOUGH, Simulate.STEPS))
        .isEmpty();
  }

  @Test
  void aSeedTellsTheSameStoryEveryTime() {
    for (long seed = 1; seed <= 5; seed++) {
      assertThat(new Story(Seeds.generator(seed), Simulate.STEPS).run())
          .as("seed %d", seed)
          .isEqualTo(new Story(Seeds.generator(seed), Simulate.STEPS).run());
    }
  }
}
