package io.skep.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.entity.move.MoveEvent;
import io.skep.state.LoggedEvent;
import io.skep.tiers.Divisible;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Whatever fails during a move, exactly one copy counts; and these laws notice defects. */
@Tag("integration")
final class MoveLawsTest {
  private static final int MANY = Integer.getInteger("skep.simulation.seeds", 1_000);

  private static final List<Defect> DEFECTS =
      List.of(
          new Defect(
              SimulatedDisks.WHOLE,
              Mutation.of(
                  "the last copy does not wait for the tasks to stop",
                  "orchestrator/move/MoveSteps",
                  "abortIfNodeLost().or(this::waitForTasksToStop)",
                  "abortIfNodeLost()")),
          new Defect(
              SimulatedDisks.ONE_COPY,
              Mutation.of(
                  "a task gets the node whose copy is not set aside yet",
                  "entity/move/Move",
                  "untidy.forEach(number",
                  "List.<Integer>of().forEach(number")),
          new Defect(
              SimulatedDisks.KEPT,
              Mutation.of(
                  "the slots do not follow their data",
                  "state/Moves",
                  "DataMoved moved\n",
                  "DataMoved moved && moved.part() < 0\n")));

  @Test
  void allLawsHold() {
    assertThat(events(12)).contains("DataMoved", "DrainBegun", "CopyDiscarded");
  }

  /** In this story, a move could replace the volume of a removed service that later comes back. */
  @Test
  void aMoveLeavesARemovedServiceItsVolume() {
    assertThat(new MoveStory(355).run()).isEmpty();
  }

  @Test
  @Tag("exhaustive")
  @Timeout(value = 60, unit = TimeUnit.MINUTES)
  @Divisible(1)
  void allLawsHoldInRareSituations() {
    assertThat(events(MANY)).contains("given up after copying", "given up after stopping");
  }

  /** Tells the stories, and returns the types of their events, and when moves were given up. */
  private static Set<String> events(int seeds) {
    Set<String> types = new TreeSet<>();
    List<Simulate.Broken> broken = new ArrayList<>();
    long first = Long.getLong("skep.simulation.from", 1);
    for (long seed = first; seed < first + seeds && broken.size() < 3; seed++) {
      MoveStory story = new MoveStory(seed);
      story.run().ifPresent(broken::add);
      Map<String, Object> last = new HashMap<>();
      for (LoggedEvent logged : story.log()) {
        Object event = logged.recorded().event();
        Object before = last.put(logged.persistenceId(), event);
        types.add(event.getClass().getSimpleName());
        if (event instanceof MoveEvent.MoveAbandoned && before instanceof MoveEvent.Step step) {
          types.add("given up after " + step.endedPhase().apiName());
        }
      }
    }
    assertThat(broken).isEmpty();
    return types;
  }

  @Test
  void everyDefectHasItsPlaceInTheSource() {
    assertThat(DEFECTS)
        .allSatisfy(defect -> assertThat(MutatedProduct.sources(defect.mutation())).isNotEmpty());
  }

  @Test
  @Tag("exhaustive")
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void everyPlantedDefectIsCaughtByItsLaw() {
    assertThat(DEFECTS).allMatch(defect -> defect.isCaught(MoveStory.class, 200));
  }
}
