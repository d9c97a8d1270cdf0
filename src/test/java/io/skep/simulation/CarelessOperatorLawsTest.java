package io.skep.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** No ordinary command or fault costs a slot its rows unnoticed; and these laws notice defects. */
@Tag("integration")
final class CarelessOperatorLawsTest {
  private static final List<Defect> DEFECTS =
      List.of(
          new Defect(
              DataLedger.NEVER_EMPTY,
              Mutation.of(
                  "the gate holds no task back",
                  "agent/data/VolumeGate",
                  "lost.isPresent() && isBlockedByLoss(request, volume)",
                  "lost.isPresent() && !isBlockedByLoss(request, volume)")),
          new Defect(
              DataLedger.ONE_WRITER,
              Mutation.of(
                  "the gate admits a second writer",
                  "agent/data/VolumeGate",
                  "if (other.isPresent()) {",
                  "if (other.isPresent() && users.isEmpty()) {")),
          new Defect(
              DataLedger.SPARED,
              Mutation.of(
                  "a prune takes the current copy",
                  "state/ExpectedVolumes",
                  "return data.needsData(user) || LocalData",
                  "return !data.needsData(user) && LocalData")),
          new Defect(
              DataLedger.REPORTED,
              Mutation.of(
                  "a slot leaves its data unnoticed",
                  "model/data/SlotUse",
                  "? LEFT : this",
                  "? NONE : this")));

  @Test
  void allLawsHold() {
    assertThat(events(60))
        .contains("VolumeLost", "VolumeGivenUp", "DataMoved", "SecondWritersSeen");
  }

  @ParameterizedTest(name = "{1}")
  @CsvSource({
    "85, a disk is lost before the node has reported the first files",
    "313, a prune comes before the loss that has ended a move is recorded",
    "849, a task starts on another node after the removal of its service",
    "1809, the copy that a slot has left is pruned and its service is deployed anew",
    "1893, a global service starts empty on one node and has lost rows on another",
    "2158, the old disk is back just after a start on an empty volume",
    "5140, a slot moves to the node that has lost the copy which it had left",
    "2505, two tasks of a slot start at once on a new volume",
    "5943, a slot comes back to a host that was reinstalled",
    "7272, a slot that was about to start empty goes to another node",
    "5991, a service is removed while its task waits for its data",
    "6099, a volume is removed while its move waits for an update"
  })
  void allLawsHoldWhen(long seed, String situation) {
    assertThat(CarelessStory.run(seed, CarelessStory.steps(seed), _ -> {})).as(situation).isEmpty();
  }

  @Test
  @Tag("exhaustive")
  @Timeout(value = 60, unit = TimeUnit.MINUTES)
  void allLawsHoldInRareSituations() {
    assertThat(events(Integer.getInteger("skep.simulation.seeds", 1_000)))
        .contains(
            "SlotReleased", "SlotsReturned", "LossAccepted", "VolumeDropped", "CopyDiscarded");
  }

  /** Tells the stories, and returns the types of their events. A broken one is shrunk first. */
  private static Set<String> events(int seeds) {
    Set<String> types = new TreeSet<>();
    List<String> broken = new ArrayList<>();
    long first = Long.getLong("skep.simulation.from", 1);
    for (long seed = first; seed < first + seeds && broken.size() < 5; seed++) {
      List<CarelessStory.Step> steps = CarelessStory.steps(seed);
      Optional<Simulate.Broken> failure =
          CarelessStory.run(
              seed,
              steps,
              log ->
                  log.forEach(it -> types.add(it.recorded().event().getClass().getSimpleName())));
      if (failure.isPresent()) {
        List<CarelessStory.Step> shortest = CarelessStory.shrink(seed, steps, failure.get().law());
        broken.add(shortest + "\n" + CarelessStory.run(seed, shortest, _ -> {}).orElseThrow());
      }
    }
    assertThat(String.join("\n\n", broken)).as("the shortest steps that break a law").isEmpty();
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
    assertThat(DEFECTS).allMatch(defect -> defect.isCaught(CarelessStory.class, 200));
  }
}
