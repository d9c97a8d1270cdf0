package io.skep.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.tiers.Divisible;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Cluster volumes keep their laws and those of the rest, and these laws notice defects. */
@Tag("integration")
final class VolumeLawsTest {
  private static final int MANY = Integer.getInteger("skep.simulation.seeds", 1_000);

  private static final List<Defect> DEFECTS =
      List.of(
          new Defect(
              SimulatedStorage.ONE_NODE,
              Mutation.of(
                  "a volume goes to the next node while it leaves the last",
                  "entity/volume/Volume",
                  "each.mayHaveAccess() && mode().attachesToOneNode()",
                  "each.acceptsTasks() && mode().attachesToOneNode()")),
          new Defect(
              SimulatedStorage.ONE_NODE,
              Mutation.of(
                  "a new leader does not wait for the calls of the last",
                  "orchestrator/volume/VolumeLoop",
                  "? CALL_TIMEOUT",
                  "? Duration.ZERO")),
          new Defect(
              SimulatedStorage.ONE_WRITER,
              Mutation.of(
                  "a second writer is granted the volume on the node of the first",
                  "entity/volume/Volume",
                  "!mode().allowsSharing(writes, grant.writes())",
                  "!mode().allowsSharing(writes, grant.writes()) && !each.node().equals(host.node())")),
          new Defect(
              SimulatedStorage.ONE_NODE,
              Mutation.of(
                  "a volume that cannot be detached is taken from a silent node",
                  "orchestrator/volume/VolumeContext",
                  "volume().detaches() ||",
                  "true ||")),
          new Defect(
              SimulatedStorage.ONE_NODE,
              Mutation.of(
                  "a driver is believed that says it detaches",
                  "model/volume/DetachPolicy",
                  "safeWithoutFencing || trusted",
                  "true")),
          new Defect(
              VolumeStory.KEPT,
              Mutation.of(
                  "a slot takes any volume of its group",
                  "scheduler/VolumeGroupCandidates",
                  "if (own.isPresent()) {",
                  "if (own.isPresent() && uses.of(own.get()).isEmpty()) {")));

  @Test
  void allLawsHold() {
    assertThat(events(8)).contains("VolumeReturned", "VolumeFailed", "VolumeDetached");
  }

  @Test
  @Tag("exhaustive")
  @Timeout(value = 60, unit = TimeUnit.MINUTES)
  @Divisible(1)
  void allLawsHoldInRareSituations() {
    assertThat(events(MANY)).contains("VolumeReleased", "VolumeForgotten", "VolumeNodeGone");
  }

  /** Tells the stories, and returns the types of their events. */
  private static Set<String> events(int seeds) {
    Set<String> types = new TreeSet<>();
    List<Simulate.Broken> broken = new ArrayList<>();
    long first = Long.getLong("skep.simulation.from", 1);
    for (long seed = first; seed < first + seeds && broken.size() < 3; seed++) {
      VolumeStory story = new VolumeStory(seed);
      story.run().ifPresent(broken::add);
      story.log().forEach(event -> types.add(event.recorded().event().getClass().getSimpleName()));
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
    assertThat(DEFECTS).allMatch(defect -> defect.isCaught(VolumeStory.class, 400));
  }
}
