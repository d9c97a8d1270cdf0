package io.skep.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.entity.service.ServiceEvent;
import io.skep.state.LoggedEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Canaries keep their laws and those of the rest, and these laws notice defects. */
final class CanaryLawsTest {
  private static final int MANY = Integer.getInteger("skep.simulation.seeds", 1_000);

  private static final Map<String, Mutation> DEFECTS =
      Map.of(
          CanaryLaws.OLD_SPEC,
              Mutation.of(
                      "an old task is replaced by a new one",
                      "orchestrator/ReplicatedPlan",
                      "current.withStableSpec()",
                      "current")
                  .and(
                      "orchestrator/ServiceContext",
                      "service().withoutCanaries(), slot, node, TaskState.READY",
                      "service(), slot, node, TaskState.READY"),
          CanaryLaws.OLD_STAY,
              Mutation.of(
                  "a canary takes the place of an old task",
                  "orchestrator/CanaryPlan",
                  "createMissing(progress, keptSlots, canarySlots);",
                  "createMissing(progress, keptSlots, canarySlots);"
                      + " keptSlots.stream().filter(s ->"
                      + " canarySlots.contains(s.slot().number())).forEach(s ->"
                      + " service.plan().setDesired(s.newest(), TaskState.SHUTDOWN, 1));"),
          CanaryLaws.LAST_GOOD,
              Mutation.of(
                  "a second update makes the canaries' spec the previous one",
                  "entity/service/ServiceDecider",
                  " && !hadWaitingCanaries;",
                  ";"),
          CanaryLaws.SOAKED,
              Mutation.of(
                  "the time counts from the first healthy canary",
                  "state/CanaryProgress",
                  ".max(Instant::compareTo)",
                  ".min(Instant::compareTo)"));

  @Test
  void allLawsHold() {
    assertThat(messages(40))
        .contains("promoted on request", "as they were healthy", "taken back: task");
  }

  @Test
  @Tag("exhaustive")
  void allLawsHoldInRareSituations() {
    assertThat(messages(MANY))
        .contains("not healthy within", "not promoted within", "no canaries needed");
  }

  /** Tells the stories, and returns how their canaries ended. */
  private static String messages(int seeds) {
    StringBuilder messages = new StringBuilder();
    List<Simulate.Broken> broken = new ArrayList<>();
    for (long seed = 1; seed <= seeds && broken.size() < 3; seed++) {
      CanaryStory story = new CanaryStory(seed);
      story.run().ifPresent(broken::add);
      for (LoggedEvent event : story.log()) {
        switch (event.recorded().event()) {
          case ServiceEvent.CanariesPromoted it -> messages.append(it.status().message());
          case ServiceEvent.ServiceRolledBack it -> messages.append(it.status().message());
          default -> {}
        }
      }
    }
    assertThat(broken).isEmpty();
    return messages.toString();
  }

  @Test
  void everyDefectHasItsPlaceInTheSource() {
    assertThat(DEFECTS.values())
        .allSatisfy(defect -> assertThat(MutatedProduct.sources(defect)).isNotEmpty());
  }

  @Test
  @Tag("exhaustive")
  void everyPlantedDefectIsCaughtByItsLaw() {
    assertThat(DEFECTS.entrySet())
        .allMatch(it -> new Defect(it.getKey(), it.getValue()).isCaught(CanaryStory.class, 400));
  }
}
