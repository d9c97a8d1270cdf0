package io.skep.multijvm.careless;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.testbed.EngineTest;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** No ordinary command or fault costs a database its data. See docs/dev/chaos.md. */
@EngineTest
@Timeout(value = 6, unit = TimeUnit.HOURS)
@Tag("gate")
final class CarelessOperatorTest {
  private static final long SEED = Long.getLong("careless.seed", 1);
  private static final int SHORT_STEPS = 10;
  private static final int STEPS = Integer.getInteger("careless.steps", 36);
  private static final int ROUND_STEPS = Integer.getInteger("careless.round-steps", 50);
  private static final int MAX_REPLAYS = Integer.getInteger("careless.shrink", 8);
  private static final String REPLAY = System.getProperty("careless.replay", "");
  private static final Path LAUNCHER = Path.of(System.getProperty("careless.launcher", "skep"));

  private final List<String> failures = new ArrayList<>();
  private final List<Step> played = new ArrayList<>();
  private final List<Step> refused = new ArrayList<>();
  private int rounds;

  @Test
  void theLawsHoldInAShortRun() {
    play(SHORT_STEPS);
  }

  @Test
  @Tag("exhaustive")
  void theLawsHoldAfterEachStep() {
    play(STEPS);
  }

  private void play(int steps) {
    try (Swarm swarm = new Swarm(LAUNCHER.toAbsolutePath())) {
      if (REPLAY.isEmpty()) {
        SplittableRandom seeds = new SplittableRandom(SEED);
        while (played.size() < steps) {
          SplittableRandom random = seeds.split();
          int length = Math.min(ROUND_STEPS, steps - played.size());
          playRound(swarm, round -> draw(round, random, length));
        }
      } else {
        for (String sequence : REPLAY.split("/")) {
          playRound(swarm, round -> replay(round, Step.parse(sequence)));
        }
      }
    }
    printCounts();
    assertThat(failures).isEmpty();
  }

  /** A command that always fails breaks no law, so this shows how often each was refused. */
  private void printCounts() {
    List<String> actions = played.stream().map(Step::action).toList();
    List<String> refusals = refused.stream().map(Step::action).toList();
    for (String action : new TreeSet<>(actions)) {
      System.out.printf(
          "%-18s %4d times, %4d with a failed command%n",
          action, Collections.frequency(actions, action), Collections.frequency(refusals, action));
    }
    System.out.printf("%d steps in %d rounds, %d failed%n", played.size(), rounds, failures.size());
  }

  private static void draw(Round round, SplittableRandom random, int length) {
    while (round.steps().size() < length && round.phase != Round.Phase.ENDED) {
      round.play(Action.draw(round, random));
    }
  }

  /** Skips the steps that do not apply, such as {@code power-on} while all hosts are up. */
  private static void replay(Round round, List<Step> steps) {
    steps.forEach(Action::of); // a typing error fails before the first step
    for (Step step : steps) {
      if (round.applies(step)) {
        round.play(step);
      } else {
        System.out.println("             " + step + " does not apply");
      }
    }
  }

  private void playRound(Swarm swarm, Consumer<Round> steps) {
    System.out.printf("Seed %d, round %d%n", SEED, ++rounds);
    Round round = new Round(swarm);
    Optional<Law> broken = Optional.empty();
    String failure = "";
    try (round) {
      steps.accept(round);
    } catch (Law.Broken e) {
      broken = Optional.of(e.law());
      failure = "Broken: " + e.getMessage();
    } catch (RuntimeException | AssertionError e) {
      e.printStackTrace(System.out);
      failure = "A step could not be performed: " + e;
    }
    played.addAll(round.steps());
    refused.addAll(round.refused());
    if (!failure.isEmpty()) {
      Path evidence = Path.of("target/careless/seed-%d-round-%d".formatted(SEED, rounds));
      System.out.printf(
          "%s%nSequence: %s%nEvidence: %s%n", failure, Step.format(round.steps()), evidence);
      round.saveEvidence(evidence);
      List<Step> shortest =
          broken.map(law -> shrink(swarm, round.steps(), law)).orElse(round.steps());
      String replay = "Shortest: -Dcareless.replay='" + Step.format(shortest) + "'";
      System.out.println(replay);
      failures.add(failure + "\n" + replay);
    }
  }

  private static List<Step> shrink(Swarm swarm, List<Step> steps, Law law) {
    return Shrinker.shrink(steps, MAX_REPLAYS, candidate -> breaks(swarm, candidate, law));
  }

  /** Returns the steps that were performed, if they broke this law. */
  private static Optional<List<Step>> breaks(Swarm swarm, List<Step> steps, Law law) {
    System.out.println("Shrinking: " + Step.format(steps));
    Round round = new Round(swarm);
    try (round) {
      replay(round, steps);
      return Optional.empty();
    } catch (RuntimeException | AssertionError e) {
      System.out.println(e.getMessage());
      boolean isSame = e instanceof Law.Broken broken && broken.law() == law;
      return isSame ? Optional.of(round.steps()) : Optional.empty();
    }
  }
}
