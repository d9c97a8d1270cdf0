package io.skep.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Checks that the simulation detects defects: each of these must violate at least one condition.
 */
@Timeout(value = 15, unit = TimeUnit.MINUTES) // some defects need hundreds of seeds
final class MutationTest {
  private static final int SEEDS = Integer.getInteger("skep.simulation.mutation.seeds", 400);

  @Test
  void everyDefectHasItsPlaceInTheSource() {
    assertThat(Stream.concat(Mutation.all().stream(), Mutation.ofRules().stream()))
        .allSatisfy(mutation -> assertThat(MutatedProduct.sources(mutation)).isNotEmpty());
  }

  @Test
  @Tag("exhaustive")
  void everyPlantedDefectIsCaught() {
    assertThat(uncaught(Mutation.all())).isEmpty();
  }

  @Test
  @Tag("exhaustive")
  void everyDefectPlantedBetweenObjectsIsCaught() {
    assertThat(uncaught(Mutation.ofRules())).isEmpty();
  }

  private static List<String> uncaught(List<Mutation> mutations) {
    List<String> uncaught = new ArrayList<>();
    for (Mutation mutation : mutations) {
      String caught = caught(mutation);
      if (caught.isEmpty()) {
        uncaught.add(mutation.name());
      }
      System.out.println(
          "planted: "
              + mutation.name()
              + (caught.isEmpty() ? ": NOT caught" : ": caught by " + caught));
    }
    System.out.printf(
        "planted defects caught: %d of %d%n", mutations.size() - uncaught.size(), mutations.size());
    return uncaught;
  }

  /**
   * Returns the condition and the seed that detect the defect. Seeds that fail without the defect
   * do not count.
   */
  private static String caught(Mutation mutation) {
    String broken = MutatedProduct.of(mutation).firstBroken(SEEDS);
    if (!broken.isEmpty()) {
      long seed = Long.parseLong(broken.substring(broken.lastIndexOf(' ') + 1));
      assertThat(Simulate.run(seed, Simulate.STEPS))
          .as("the clean product under the same seed")
          .isNull();
    }
    return broken;
  }

  /**
   * Runs from the command line.
   *
   * @param args part of the name of the defects to test
   */
  public static void main(String[] args) {
    List<Mutation> some =
        Stream.concat(Mutation.all().stream(), Mutation.ofRules().stream())
            .filter(mutation -> args.length == 0 || mutation.name().contains(args[0]))
            .toList();
    System.exit(uncaught(some).isEmpty() ? 0 : 1);
  }
}
