package io.skep.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.skep.tiers.Divisible;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Checks that the simulation detects defects: each of these must violate at least one condition.
 */
@Timeout(value = 40, unit = TimeUnit.MINUTES) // some defects need hundreds of seeds
final class MutationTest {
  private static final int SEEDS = Integer.getInteger("skep.simulation.mutation.seeds", 400);

  @Test
  void everyDefectHasItsPlaceInTheSource() {
    assertThat(Stream.concat(ofCore(), ofAutomation()))
        .allSatisfy(mutation -> assertThat(MutatedProduct.sources(mutation)).isNotEmpty());
  }

  @Test
  @Tag("integration")
  void everyDefectCompiles() {
    assertThat(Stream.concat(ofCore(), ofAutomation()))
        .allSatisfy(
            mutation ->
                assertThatCode(() -> MutatedProduct.of(mutation)).doesNotThrowAnyException());
  }

  @Test
  @Tag("exhaustive")
  @Divisible(1)
  void everyPlantedDefectIsCaught() {
    assertThat(uncaught(Mutation.all())).isEmpty();
  }

  @Test
  @Tag("exhaustive")
  @Divisible(1)
  void everyDefectPlantedBetweenObjectsIsCaught() {
    assertThat(uncaught(Mutation.ofRules())).isEmpty();
  }

  @Test
  @Tag("exhaustive")
  @Divisible(1)
  void everyDefectOfAutomationIsCaughtByItsLaw() {
    assertThat(missed(AutomationDefect.all())).isEmpty();
  }

  private static Stream<Mutation> ofCore() {
    return Stream.concat(Mutation.all().stream(), Mutation.ofRules().stream());
  }

  private static Stream<Mutation> ofAutomation() {
    return AutomationDefect.all().stream().map(AutomationDefect::mutation);
  }

  private static List<String> missed(List<AutomationDefect> defects) {
    List<String> missed = new ArrayList<>();
    for (AutomationDefect defect : defects) {
      String name = defect.mutation().name();
      long seed = MutatedProduct.of(defect.mutation()).firstToBreak(defect.law(), SEEDS);
      if (seed == 0) {
        missed.add(name);
        System.out.println("planted: " + name + ": NOT caught");
      } else {
        System.out.printf("planted: %s: caught by \"%s\", seed %d%n", name, defect.law(), seed);
        assertThat(Simulate.run(Simulate.Part.AUTOMATION, seed, Simulate.STEPS))
            .as("the clean product under the same seed")
            .isNull();
      }
    }
    return missed;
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
      assertThat(Simulate.run(Simulate.Part.CORE, seed, Simulate.STEPS))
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
    Predicate<Mutation> named = mutation -> args.length == 0 || mutation.name().contains(args[0]);
    List<String> left = uncaught(ofCore().filter(named).toList());
    left.addAll(
        missed(AutomationDefect.all().stream().filter(it -> named.test(it.mutation())).toList()));
    System.exit(left.isEmpty() ? 0 : 1);
  }
}
