package io.skep.tiers;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The shares of this project's own tests. */
@Tag("integration")
final class PlanTest {
  private static final List<String> STEPS = List.of("package", "upgrade-72945a4e");

  private static List<Case> cases;
  private static Plan plan;

  @BeforeAll
  static void discover() throws IOException {
    cases = Case.discover();
    plan = Plan.of(cases, STEPS, Plan.readTimes());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 5, 12, 99})
  void theJobsOfAllSharesRunEverythingExactlyOnce(int count) {
    List<Unit> run = Share.all(count).stream().flatMap(share -> run("all", share)).toList();

    assertThat(run.stream().map(Unit::name))
        .doesNotHaveDuplicates()
        .containsExactlyInAnyOrderElementsOf(plan.units().stream().map(Unit::name).toList())
        .contains("fast", "step:package", "integration+modern-engine:e2e.DevicesTest");
    List<String> methods = new ArrayList<>();
    for (Unit unit : run) {
      if (unit instanceof Unit.Methods own && own.pass() == Pass.FIRST) {
        own.cases().forEach(test -> methods.add(test + " " + own.slice()));
      }
    }
    assertThat(methods.stream().sorted().toList())
        .hasSizeGreaterThan(500)
        .isEqualTo(
            cases.stream()
                .filter(test -> test.tier() != Tier.FAST)
                .flatMap(
                    test ->
                        Share.all(Math.max(1, test.slices())).stream()
                            .map(slice -> test + " " + slice))
                .sorted()
                .toList());
  }

  @Test
  void threeRunsOfCiRunTheLongClassesOnceAndAllOthersEachTime() {
    Map<String, Long> runs =
        Share.all(3).stream()
            .flatMap(share -> run("ci", share))
            .collect(groupingBy(Unit::name, counting()));

    assertThat(runs.keySet())
        .containsExactlyInAnyOrderElementsOf(
            Stream.concat(Stream.of("fast"), run("integration", Share.WHOLE).map(Unit::name))
                .toList());
    assertThat(Set.copyOf(runs.values())).containsExactlyInAnyOrder(1L, 3L);
    assertThat(
            Stream.of(
                    "fast",
                    "integration:releases.ReleasesTest",
                    "integration:multijvm.CassandraFailoverTest",
                    "integration:multijvm.careless.CarelessOperatorTest",
                    "integration:api.access.DriverSecretRightsTest")
                .map(runs::get))
        .containsOnly(3L);
  }

  /**
   * CI has 25 minutes. A slow machine needs five for the build and the fast tier, and for the jobs
   * over twice their times in {@code .ci/times}.
   */
  @Test
  void theJobsOfEachRunOfCiAreExpectedToTakeUnderNineMinutes() {
    for (Share share : Share.all(3)) {
      List<Unit> jobs = run("ci", share).filter(unit -> unit.tier() != Tier.FAST).toList();
      assertThat(plan.elapsed(jobs)).as("seconds of part " + share).isLessThan(9 * 60);
    }
  }

  @Test
  void theTimesAndTheLedgerNameOnlyUnitsThatExist() throws IOException {
    assertThat(
            Stream.concat(
                plan.times().keySet().stream(),
                Ledger.read(Path.of(".")).passed().keySet().stream()))
        .filteredOn(name -> !name.startsWith("step:"))
        .isSubsetOf(plan.units().stream().map(Unit::name).toList());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 10, 60, 9999})
  void theOldestJobsFitIntoTheirMinutesButTheFirstAlwaysRuns(int minutes) {
    List<Unit> wanted = new ArrayList<>(plan.exhaustive());
    Collections.shuffle(wanted, new Random(minutes));

    List<Unit> chosen = plan.fitting(wanted, 60 * minutes);

    assertThat(wanted).startsWith(chosen.getFirst()).containsSubsequence(chosen);
    int allowed = 60 * minutes;
    assertThat(chosen.size() == 1 ? 0 : plan.elapsed(chosen)).isLessThanOrEqualTo(allowed);
    assertThat(wanted)
        .filteredOn(unit -> !chosen.contains(unit))
        .allMatch(
            unit ->
                plan.elapsed(Stream.concat(chosen.stream(), Stream.of(unit)).toList()) > allowed);
  }

  @Test
  void aNewClassIsInAShareAndItsDivisibleMethodRunsApart() {
    Plan small =
        Plan.of(
            List.of(
                new Case("multijvm.NewTest", "brief", Set.of("exhaustive"), 0),
                new Case("multijvm.NewTest", "lengthy", Set.of("exhaustive"), 2)),
            List.of(),
            Map.of("exhaustive:multijvm.NewTest#lengthy:2/2", "900 -"));

    assertThat(small.jobs(small.select("exhaustive", new Share(2, 2))).stream().map(small::line))
        .containsExactly(
            "400 swarm exhaustive exhaustive:multijvm.NewTest#lengthy:1/2"
                + " io.skep.multijvm.NewTest#lengthy -Dgroups=exhaustive -Dskep.test.slice=1/2",
            "150 swarm exhaustive exhaustive:multijvm.NewTest"
                + " io.skep.multijvm.NewTest#brief -Dgroups=exhaustive -Dskep.test.slice=1/1");
  }

  @Test
  void theSlicesOfATestHaveEachCaseOnce() {
    List<Integer> all = IntStream.range(0, 22).boxed().toList();

    assertThat(Share.all(4).stream().flatMap(slice -> slice.of(all, _ -> 1).stream()))
        .containsExactlyInAnyOrderElementsOf(all);
    assertThat(Share.WHOLE.of(all, _ -> 1)).isEqualTo(all);
  }

  @Test
  void theClassesOfTheFurtherPassesExist() {
    assertThat(
            cases.stream()
                .flatMap(
                    test -> Stream.of(test.className(), test.className() + "#" + test.method())))
        .containsAll(Pass.ALWAYS_ON_MODERN_ENGINE)
        .containsAll(Pass.ON_MODERN_ENGINE)
        .containsAll(Pass.WITH_ALL_SEEDS);
  }

  @Test
  void theScriptRunsAllTestsThatThePlanLeavesToTheFastTier() throws IOException {
    assertThat(Files.readAllLines(Path.of(".ci/tiers.sh")))
        .contains("fast_tags='" + Tier.FAST.tags() + "'");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "3", "0/5", "6/5", "1/0", "-1/5", "1/100", "a/b", "1/2/3"})
  void aMalformedShareIsRefused(String text) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Share.parse(text))
        .withMessage("part: %s (expected: K/N, 1 <= K <= N <= 99)", text);
  }

  private static Stream<Unit> run(String what, Share share) {
    return plan.jobs(plan.select(what, share)).stream().flatMap(List::stream);
  }
}
