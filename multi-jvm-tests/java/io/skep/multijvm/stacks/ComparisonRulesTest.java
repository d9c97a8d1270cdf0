package io.skep.multijvm.stacks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ComparisonRulesTest {
  private static final List<Step> STEPS = List.of(Step.DEPLOY, Step.UPDATE);

  private static Fact mount(String value) {
    return new Fact(Step.UPDATE, "shop_db", "mount", value, null);
  }

  private static Fact rows(String value) {
    return new Fact(Step.UPDATE, "shop_db", "rows", value, "2");
  }

  private static Observations seen(Side side, Fact... facts) {
    return new Observations(side, "20.10", List.of("shop", "blog"), STEPS, List.of(facts));
  }

  private static List<String> failures(Fact swarm, Fact skep, String... listed) {
    return Verdict.on(
            List.of(seen(Side.SWARM, swarm), seen(Side.SKEP, skep)),
            Stream.of(listed).map(row -> ListedDifference.parse(Side.SWARM, row)).toList())
        .failures();
  }

  @Test
  void anUnlistedDifferenceFails() {
    assertThat(failures(mount("/a ro"), mount("/a ro"))).isEmpty();
    assertThat(failures(mount("/a ro"), mount("/a rw")))
        .containsExactly(
            "only on swarm: update: shop_db: mount: /a ro",
            "only on skep: update: shop_db: mount: /a rw");
  }

  @Test
  void aListedDifferenceCoversOnlyItsSideStepAndValue() {
    String row = "| why | `mount: * ro` | `update: *: mount: /a rw` |";
    assertThat(failures(mount("/a ro"), mount("/a rw"), row)).isEmpty();
    assertThat(failures(mount("/a rw"), mount("/a ro"), row)).hasSize(2);
    assertThat(failures(mount("/a ro"), mount("/b rw"), row)).hasSize(1);
    assertThat(failures(mount("/a ro"), mount("/a rw"), row.replace("update", "drain"))).hasSize(1);
  }

  @Test
  void failingAlikeDoesNotPass() {
    assertThat(failures(rows("0"), rows("0"))).hasSize(2);
  }

  @Test
  void onlySwarmCanBeExcusedForAWrongValue() {
    String row = "| why | `rows: *` | `rows: *` |";
    assertThat(failures(rows("0"), rows("2"), row)).isEmpty();
    assertThat(failures(rows("2"), rows("0"), row))
        .containsExactly("wrong on skep: update: shop_db: rows: 0 (expected: 2)");
  }

  @Test
  void whatSwarmCannotBeAskedMustStillBeRightOnSkep() {
    Fact unasked = new Fact(Step.UPDATE, "shop_db", "rows", Fact.NO_IPVS, null);
    assertThat(failures(unasked, rows("2"))).isEmpty();
    assertThat(failures(unasked, rows("0"))).hasSize(1);
  }

  @Test
  void everyListedDifferenceHasAReason() throws IOException {
    assertThat(ListedDifference.documented(Side.SWARM)).isNotEmpty();
    assertThat(ListedDifference.documented(Side.COMPOSE)).isNotEmpty();
    assertThatIllegalArgumentException()
        .isThrownBy(() -> ListedDifference.parse(Side.SWARM, "| | `a` | `b` |"));
  }

  @Test
  void savedObservationsServeFewerStacksButNoOtherSteps() {
    Observations saved = seen(Side.SWARM, rows("2"));
    assertThat(saved.part(List.of("shop"), STEPS).facts()).containsExactly(rows("2"));
    assertThat(saved.part(List.of("blog"), STEPS).facts()).isEmpty();
    assertThatIllegalArgumentException().isThrownBy(() -> saved.part(List.of("wiki"), STEPS));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> saved.part(List.of("shop"), List.of(Step.DEPLOY)));
  }

  @Test
  void eachStackHasChecksAndKnowsNothingOfSkep() {
    assertThat(Stack.names())
        .containsAll(Stack.MAIN)
        .allSatisfy(
            name -> {
              assertThat(Stack.read(name).checks()).anyMatch(check -> !check.balanced());
              assertThat(Stack.FOLDER.resolve(name, "stack.yaml"))
                  .content()
                  .doesNotContainIgnoringCase("skep");
            });
  }

  @Test
  void eachProjectHasChecksOfItsServicesAndKnowsNothingOfSkep() {
    assertThat(Project.names())
        .hasSizeGreaterThanOrEqualTo(8)
        .allSatisfy(
            name -> {
              Project project = Project.read(name);
              assertThat(project.checks()).anyMatch(check -> check.right() != null);
              assertThat(project.services())
                  .map(Service::shortName)
                  .containsAll(project.checks().stream().map(ProjectCheck::about).toList());
              assertThat(Project.FOLDER.resolve(name, "compose.yaml"))
                  .content()
                  .doesNotContainIgnoringCase("skep");
            });
  }

  @Test
  void aStepBringsThoseThatItBuildsOn() {
    assertThat(Step.chosen(Side.SWARM, List.of())).isEqualTo(Step.OF_STACKS);
    assertThat(Step.chosen(Side.COMPOSE, List.of())).isEqualTo(Step.OF_PROJECTS);
    assertThat(Step.chosen(Side.SWARM, List.of(Step.DRAIN, Step.UPDATE)))
        .containsExactly(Step.DEPLOY, Step.UPDATE, Step.DRAIN);
    assertThat(Step.chosen(Side.COMPOSE, List.of(Step.TAKEOVER)))
        .containsExactly(Step.FRESH, Step.TAKEOVER);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Step.chosen(Side.COMPOSE, List.of(Step.DRAIN)));
  }
}
