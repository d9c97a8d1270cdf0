package io.skep.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.testdata.Seeds;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Test;

/** Stories keep their laws and {@link DelayLaws} while the clock jumps every few seconds. */
final class ClockStepsTest {
  private static final int SEEDS =
      Math.max(1, Integer.getInteger("skep.simulation.seeds", 1_000) / 50);

  @Test
  void restartsUpdatesAndDrainsKeepTheirPace() {
    tell(seed -> new Story(Seeds.generator(seed), 0), Story::swarm, Story::run);
  }

  /** The scheduler's own copy of a node kept the old time, and the slot left its data at once. */
  @Test
  void aSlotWaitsForItsDataThroughAStepForward() {
    VolumeBench bench = new VolumeBench(1, true);
    SimulatedSwarm swarm = bench.swarm;
    SimulatedNode home = swarm.join(Specs.node("active", Map.of()), Specs.description("n1", 4));
    bench.deploy(Specs.replicated("db", 1).image(Images.GOOD).mounting(Specs.volume("data")));
    swarm.run(Duration.ofSeconds(10));
    swarm.join(Specs.node("active", Map.of()), Specs.description("n2", 4));
    home.powerOff();
    swarm.run(Duration.ofMinutes(1));

    swarm.clock().set(swarm.clock().instant().plus(Duration.ofHours(1)));
    bench.deploy(Specs.replicated("web", 1).image(Images.GOOD).build());
    swarm.run(Duration.ofMinutes(3));
    assertThat(bench.running("db")).isEmpty();

    swarm.run(Duration.ofMinutes(2));
    assertThat(bench.running("db")).hasSize(1);
  }

  @Test
  void canariesWaitAsLongAsTheyShould() {
    tell(CanaryStory::new, story -> story.swarm, story -> assertThat(story.run()).isEmpty());
  }

  @Test
  void volumesAreDetachedAfterTheSameTime() {
    tell(VolumeStory::new, story -> story.swarm, story -> assertThat(story.run()).isEmpty());
  }

  @Test
  void deploymentsKeepTheirDeadlines() {
    tell(seed -> new StackBench(Seeds.generator(seed)), bench -> bench.swarm, StackLawsTest::story);
  }

  private static <S> void tell(
      LongFunction<S> stories, Function<S, SimulatedSwarm> swarm, Consumer<S> run) {
    for (long seed = 1; seed <= SEEDS; seed++) {
      S story = stories.apply(seed);
      setClockOften(swarm.apply(story), new Random(seed));
      run.accept(story);
      assertThat(swarm.apply(story).view().clockOffset()).isNotZero();
    }
  }

  private static void setClockOften(SimulatedSwarm swarm, Random random) {
    swarm
        .time()
        .after(
            Duration.ofMillis(1 + random.nextInt(8_000)),
            () -> {
              long seconds = (random.nextBoolean() ? 10L : 86_400L) + random.nextInt(3_600);
              swarm
                  .clock()
                  .set(
                      swarm
                          .clock()
                          .instant()
                          .plusSeconds(random.nextBoolean() ? seconds : -seconds));
              setClockOften(swarm, random);
            });
  }
}
