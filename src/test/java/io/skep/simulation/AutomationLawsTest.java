package io.skep.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import io.skep.entity.data.DataEvent;
import io.skep.entity.deployment.DeploymentCommand;
import io.skep.entity.move.MoveCommand;
import io.skep.entity.volume.VolumeCommand;
import io.skep.testdata.Seeds;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Automation keeps its laws and those of the rest, whatever users, leaders and clocks do. */
@Tag("integration")
final class AutomationLawsTest {
  private static final int MOST_SEEDS = 400;

  private final Map<Situation, Long> reached = new EnumMap<>(Situation.class);
  private final Set<Class<?>> given = new HashSet<>();

  /** A new type of command must be given by a user of the stories, or be listed as no user's. */
  @Test
  void allLawsHoldWhileUsersGiveEveryCommandThatTheyCan() {
    Set<Class<?>> users = new HashSet<>(CommandTypes.all());
    CommandTypes.NOT_A_USERS.values().forEach(users::removeAll);
    users.removeIf(DeploymentCommand.class::isAssignableFrom); // StackLawsTest gives these.
    users.removeIf(MoveCommand.class::isAssignableFrom); // MoveLawsTest gives these.
    users.removeIf(DataEvent.class::isAssignableFrom); // CarelessOperatorLawsTest gives these.
    users.removeIf(
        VolumeCommand.class::isAssignableFrom); // So do VolumeLawsTest and VolumeCasesTest.

    simulate(25, () -> given.containsAll(users));

    given.removeIf(DataEvent.class::isAssignableFrom);
    assertThat(given).containsExactlyInAnyOrderElementsOf(users);
    assertThat(reached)
        .containsKeys(
            Situation.RUN, Situation.SCALED_UP, Situation.NEW_DIGEST, Situation.REBALANCE);
  }

  @Test
  @Tag("exhaustive")
  void allLawsHoldInEverySituationThatOneOfThemIsAbout() {
    simulate(100, () -> reached.size() == Situation.values().length);

    assertThat(reached).containsOnlyKeys(Situation.values());
  }

  /** A leader ends between a new task and the stop of its predecessor, and an hour passes. */
  @Test
  void aTaskWaitsForAnOlderOneThatIsNotToldToStop() {
    assertThatNoException()
        .isThrownBy(new AutomatedStory(Seeds.generator(775), Simulate.STEPS)::run);
  }

  /** Goes on until it has seen enough, since any change of the code changes what a seed tells. */
  private void simulate(int fewest, BooleanSupplier enough) {
    long seed = 0;
    while (seed < (enough.getAsBoolean() ? fewest : MOST_SEEDS)) {
      AutomatedStory story = new AutomatedStory(Seeds.generator(++seed), Simulate.STEPS);
      try {
        story.run();
      } catch (LawBroken | RuntimeException e) {
        throw new AssertionError(new Simulate.Broken(seed, e, story.lastSteps()).toString(), e);
      }
      story.reached().forEach((situation, times) -> reached.merge(situation, times, Long::sum));
      given.addAll(story.given());
    }
    System.out.println("situations in " + seed + " seeds: " + reached);
  }

  @Test
  void aSeedTellsTheSameStoryEveryTime() {
    for (long seed = 1; seed <= 2; seed++) {
      assertThat(new AutomatedStory(Seeds.generator(seed), 0).run())
          .as("seed %d", seed)
          .isEqualTo(new AutomatedStory(Seeds.generator(seed), 0).run());
    }
  }
}
