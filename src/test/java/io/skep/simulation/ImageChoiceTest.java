package io.skep.simulation;

import static io.skep.simulation.BuildBench.ONE;
import static io.skep.simulation.BuildBench.TWO;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.entity.deployment.ServiceStep;
import io.skep.model.Release;
import io.skep.model.image.FoundImage;
import io.skep.model.image.PinnedImage;
import io.skep.model.spec.StoppedLabel;
import io.skep.model.spec.node.NodeDescription;
import io.skep.model.spec.node.Platform;
import io.skep.orchestrator.deploy.draft.Draft;
import io.skep.orchestrator.deploy.draft.KeptImages;
import io.skep.orchestrator.deploy.draft.StackImages.ImageAccess;
import io.skep.orchestrator.deploy.draft.StackOptions;
import io.skep.testdata.Seeds;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** How the plan of a deployment decides between a digest, an ID and a refusal. */
final class ImageChoiceTest {
  private static final String SHOP = "web: {image: shop}";
  private static final String DATA =
      "web: {image: shop, volumes: [{type: volume, source: data, target: /d}]}";
  private static final String PRIVATE = "web: {image: 'registry.test/app:1'}";
  private static final String NEXT = "web: {image: 'registry.test/app:9'}";
  private static final String UNKNOWN = "manifest unknown: manifest unknown";
  private static final String LOGIN = "unauthorized: authentication required";
  private static final String AWAY =
      "Get \"https://registry.test/v2/\": dial tcp: connection refused";
  private static final KeptImages COMPOSE = new KeptImages(true, false, false);

  private final BuildBench bench = new BuildBench(Seeds.generator(1));
  private final StackBench stacks = bench.stacks;

  private String planned(String services) {
    Draft draft = stacks.draft(services);
    assertThat(draft.problems()).isEmpty();
    ServiceStep.Version to = draft.changes().services().getFirst().to();
    return to == null ? "no change" : to.spec().image();
  }

  private String refusal(String services) {
    return String.join("\n", stacks.draft(services).problems());
  }

  private String warnings(String services) {
    return String.join("\n", stacks.draft(services).warnings());
  }

  private void registryHas(String image) {
    stacks.resolved.put(image, new StackOptions.Resolved(Images.DIGEST, List.of()));
  }

  private void runFromTheRegistry() {
    registryHas(Images.TRACKED_SERVICE);
    stacks.deploy(PRIVATE);
    stacks.resolved.clear();
  }

  private static FoundImage image(
      String name, PinnedImage build, long time, boolean pulled, boolean kept, String... services) {
    return new FoundImage(
        name,
        build.id(),
        new Platform("x86_64", "linux"),
        time,
        time,
        pulled,
        kept,
        List.of(services));
  }

  private void onWorkers(FoundImage image) {
    Stream.of("n1", "n2", "n3").forEach(host -> bench.put(host, image));
  }

  /** The plan said "needs no change", and the old code kept running. */
  @ParameterizedTest
  @ValueSource(strings = {SHOP, DATA, "web: {image: shop, pull_policy: never}"})
  void aRebuildIsAChangeAndNothingElseIs(String services) {
    bench.kept = COMPOSE;
    bench.build("m1", ONE);
    stacks.deploy(services);
    assertThat(bench.image()).isEqualTo(ONE.reference());
    assertThat(planned(services)).isEqualTo("no change");
    bench.build("m2", TWO);
    assertThat(planned(services)).isEqualTo(TWO.reference());
  }

  @Test
  void aBuildThatWasUndoneComesBackOnlyIfItIsChosenAgain() {
    bench.build("m1", ONE);
    stacks.deploy(SHOP);
    bench.build("m1", TWO);
    assertThat(warnings(SHOP)).doesNotContain("its image changes");
    stacks.deploy(stacks.undo(stacks.deploy(SHOP)));
    assertThat(planned(SHOP)).isEqualTo("no change");
    assertThat(warnings(SHOP)).contains("it keeps its image, as shop:latest on m1 was rolled back");

    bench.build("m1", TWO);
    assertThat(planned(SHOP)).isEqualTo(TWO.reference());
    assertThat(warnings(SHOP))
        .contains(
            "its image changes, because the name shop:latest on m1 points to a build that was rolled back",
            "'docker tag " + ONE.tag() + " shop:latest'");
    bench.build("m1", ONE);
    assertThat(warnings(SHOP)).doesNotContain("its image changes");
  }

  @Test
  void theSourceOfAnImageIsNotedUnlessItWasJustBuilt() {
    bench.build("m1", ONE);
    assertThat(warnings(SHOP)).contains("the image is shop:latest of m1");
    bench.built.add("shop");
    bench.builder = stacks.node("m1").value();
    assertThat(planned(SHOP)).isEqualTo(ONE.reference());
    assertThat(warnings(SHOP)).doesNotContain("the image is");
  }

  /** The running task was stopped for a tag that the registry had just denied. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        UNKNOWN + "| its registry does not have registry.test/app:9",
        LOGIN + "| --with-registry-auth",
        AWAY + "| cannot be reached"
      })
  void anImageThatNobodyCanGetIsRefusedWithTheRegistrysWords(String words, String reason) {
    runFromTheRegistry();
    bench.refusals.put("registry.test/app:9", words);
    assertThat(refusal(NEXT)).startsWith("s_web: ").contains(words, reason, "no node has it");
  }

  /** The pin replaced containers that a deployment was only meant to start. */
  @Test
  void aStoppedServiceStaysWithItsImage() {
    bench.kept = new KeptImages(true, true, false);
    bench.build("m1", ONE);
    onWorkers(image("shop:latest", ONE, 1, false, false));
    stacks.deploy(SHOP);
    bench.kept = COMPOSE;
    stacks.edit("web", StoppedLabel::stopped);
    stacks.swarm.run(Duration.ofSeconds(20));
    assertThat(planned(SHOP)).isEqualTo("shop:latest");
    bench.build("m1", TWO);
    assertThat(planned(SHOP)).isEqualTo(TWO.reference());
  }

  /** The task was stopped, and its successor was rejected for lack of the image. */
  @Test
  void aServiceThatMustMoveTakesItsImageAlong() {
    String on = "web: {image: shop, deploy: {placement: {constraints: ['node.hostname==%s']}}}";
    bench.kept = new KeptImages(true, true, false);
    bench.build("m1", ONE);
    bench.put("n1", image("shop:latest", ONE, 1, false, false));
    stacks.deploy(on.formatted("n1"));
    assertThat(bench.image()).isEqualTo("shop:latest");
    bench.kept = COMPOSE;
    assertThat(planned(on.formatted("n1"))).isEqualTo("no change");
    assertThat(planned(on.formatted("n2"))).isEqualTo(ONE.reference());
  }

  @Test
  void whatOnlyTheNodesCanPullIsNotRefused() {
    runFromTheRegistry();
    bench.toNodes = "";
    for (String words : List.of(LOGIN, AWAY)) {
      bench.refusals.put("registry.test/app:9", words);
      assertThat(planned(NEXT)).isEqualTo("registry.test/app:9");
      assertThat(warnings(NEXT)).contains(words);
    }
  }

  @Test
  void oneNodeWithALoginOfItsOwnDoesNotSpeakForTheOthers() {
    runFromTheRegistry();
    bench.refusals.put("registry.test/app:9", LOGIN);
    bench.toNodes = LOGIN;
    bench.toNode.put(bench.stacks.node("n3"), "");

    assertThat(refusal(NEXT)).contains("only some nodes can pull", "refuses n1, n2");
  }

  @Test
  void anOldBuildThatWasNeverDeployedIsNoReleaseWhileTheBuilderIsAway() {
    bench.build("m2", ONE);
    bench.build("m1", TWO);
    bench.stacks.deploy(bench.stacks.draft(SHOP));
    FoundImage built = bench.found.remove(bench.stacks.node("m1")).getFirst();
    bench.put(
        "n1",
        new FoundImage(
            TWO.tag(), TWO.id(), built.platform(), 0, built.tagged(), false, true, List.of()));

    assertThat(warnings(SHOP)).contains("it keeps its image, as shop:latest on m2 is older");
  }

  @Test
  void aClientThatHasNotAskedHasTheNodesAsk() {
    bench.refusals.clear();
    bench.build("m1", ONE);
    bench.toNodes = "";
    assertThat(planned(SHOP)).isEqualTo("shop:latest");
    assertThat(warnings(SHOP)).isEmpty();
    bench.toNodes = UNKNOWN;
    assertThat(planned(SHOP)).isEqualTo(ONE.reference());
    assertThat(refusal(NEXT)).contains(UNKNOWN);
  }

  @Test
  void aDigestOutlastsItsRegistryButNotAWrongLogin() {
    runFromTheRegistry();
    bench.put("m1", image(Images.TRACKED_SERVICE, ONE, Long.MAX_VALUE, false, false));
    for (String words : List.of(UNKNOWN, LOGIN, AWAY)) {
      bench.refusals.put(Images.TRACKED_SERVICE, words);
      assertThat(planned(PRIVATE)).isEqualTo("no change");
      assertThat(warnings(PRIVATE)).contains(words, "keeps its image");
    }
    bench.refusals.put(Images.TRACKED_SERVICE, LOGIN);
    bench.logins.put(Images.TRACKED_SERVICE, "wrong");
    assertThat(refusal(PRIVATE)).contains("refuses the login", LOGIN);
  }

  @Test
  void aLoginForDockerHubDoesNotKeepABuildFromBeingDeployed() {
    bench.logins.put("shop", "good");
    bench.build("m1", ONE);
    assertThat(planned(SHOP)).isEqualTo(ONE.reference());
  }

  @Test
  void aNewServiceMayWaitForARegistryThatIsAway() {
    bench.refusals.put("registry.test/app:9", AWAY);
    assertThat(planned(NEXT)).isEqualTo("registry.test/app:9");
    assertThat(warnings(NEXT)).contains(AWAY, "no node has it");
  }

  @Test
  void aRegistryNeverReplacesWhatWasBuilt() {
    registryHas("shop");
    bench.build("m1", ONE);
    assertThat(planned(SHOP)).isEqualTo("shop:latest@" + Images.DIGEST);
    bench.built.add("shop");
    bench.buildable.add("shop");
    stacks.deploy(SHOP);
    assertThat(bench.lookups).isEmpty();
    bench.built.clear();
    assertThat(planned(SHOP)).isEqualTo("no change");
    bench.kept = new KeptImages(false, false, true);
    assertThat(planned(SHOP)).isEqualTo("shop:latest@" + Images.DIGEST);
  }

  @Test
  void theManagerThatHasJustBuiltCountsAlone() {
    bench.built.add("shop");
    assertThat(refusal(SHOP)).contains("has build", "--build");
    bench.build("m1", ONE);
    bench.build("m2", TWO);
    assertThat(warnings(SHOP)).contains("that of m2 is the newest");
    bench.builder = stacks.node("m1").value();
    bench.resolves = false;
    assertThat(planned(SHOP)).isEqualTo(ONE.reference());
  }

  @Test
  void anEarlierReleaseDoesNotReturnWhenItsSuccessorsBuilderIsAway() {
    bench.build("m2", TWO);
    stacks.deploy(SHOP);
    bench.found.remove(stacks.node("m2"));
    bench.put("m1", image("shop:latest", ONE, 1, false, true));
    bench.put("n1", image(TWO.tag(), TWO, 2, false, true));
    assertThat(planned(SHOP)).isEqualTo("no change");
    bench.put("m1", image("shop:latest", ONE, 3, false, true));
    assertThat(planned(SHOP)).isEqualTo(ONE.reference());
  }

  @Test
  void aWorkerCannotChooseWhatOthersRun() {
    bench.build("n1", ONE);
    assertThat(planned(SHOP)).isEqualTo("shop:latest");
    assertThat(warnings(SHOP)).contains("it is missing on n2, n3");
    onWorkers(image("shop:latest", ONE, 1, false, false));
    assertThat(planned(SHOP)).isEqualTo(ONE.reference());
    bench.put("m1", image("shop:latest", TWO, 0, false, false));
    assertThat(planned(SHOP)).isEqualTo(TWO.reference());
  }

  @Test
  void aServiceFromBeforeIsPinnedAtItsFirstRebuild() {
    bench.resolves = false;
    bench.build("m1", ONE);
    stacks.deploy(SHOP);
    assertThat(bench.image()).isEqualTo("shop:latest");
    bench.resolves = true;
    onWorkers(image("shop:latest", ONE, 1, false, false, stacks.id("web").value()));
    assertThat(planned(SHOP)).isEqualTo("no change");
    bench.build("m1", TWO);
    assertThat(planned(SHOP)).isEqualTo(TWO.reference());
  }

  @Test
  void aServiceFromBeforeDoesNotGoBackToWhatAManagerHasHadForLong() {
    bench.resolves = false;
    stacks.deploy(SHOP);
    bench.resolves = true;
    onWorkers(image("shop:latest", TWO, 2, true, false, stacks.id("web").value()));
    bench.put("m1", image("shop:latest", ONE, 1, false, false));
    assertThat(planned(SHOP)).isEqualTo("no change");
    assertThat(warnings(SHOP)).contains("nodes may run different versions");
  }

  @Test
  void nodesOfAnotherPlatformKeepTheirOwnImage() {
    Platform arm = new Platform("arm64", "linux");
    bench.swarm.join(
        Specs.node("active", Map.of()),
        new NodeDescription("arm", arm, Specs.description("arm", 4).resources(), null, null));
    bench.put("arm", new FoundImage("shop:latest", TWO.id(), arm, 1, 1, false, false, List.of()));
    Stream.of("m1", "n1", "n2", "n3").forEach(host -> bench.build(host, ONE));
    assertThat(planned(SHOP)).isEqualTo("shop:latest");
  }

  @Test
  void resolveImageKeepsAPin() {
    bench.build("m1", ONE);
    bench.keepsDigests = true;
    stacks.deploy(SHOP);
    bench.build("m1", TWO);
    assertThat(planned(SHOP)).isEqualTo("no change");
    bench.keepsDigests = false;
    bench.resolves = false;
    assertThat(planned(SHOP)).isEqualTo("no change");
    assertThat(bench.image()).isEqualTo(ONE.reference());
  }

  @Test
  void aServiceWithDataFollowsNoPullUnasked() {
    bench.kept = COMPOSE;
    bench.build("m1", ONE);
    stacks.deploy(DATA);
    bench.put("m1", image("shop:latest", TWO, Long.MAX_VALUE, true, false));
    assertThat(planned(DATA)).isEqualTo("no change");
    bench.kept = new KeptImages(true, false, true);
    assertThat(planned(DATA)).isEqualTo(TWO.reference());
  }

  @Test
  void aTakeOverGoesOnWithTheImageOfItsHost() {
    bench.kept = new KeptImages(true, true, false);
    bench.build("m1", TWO);
    bench.build("n1", ONE);
    assertThat(planned(SHOP)).isEqualTo("shop:latest");
  }

  @Test
  void duringAnUpgradeAnImageGoesByItsNameAndABuildIsRefused() {
    BuildBench earlier = new BuildBench(Seeds.generator(1), Release.V0_3.format());
    Stream.of("m1", "n1", "n2", "n3").forEach(host -> earlier.build(host, ONE));
    earlier.stacks.deploy(SHOP);
    assertThat(earlier.image()).isEqualTo("shop:latest");
    earlier.stacks.edit("web", spec -> spec.withImage(ONE.reference()));
    assertThat(earlier.image()).isEqualTo("shop:latest");
    earlier.built.add("shop");
    assertThat(earlier.stacks.draft(SHOP).problems())
        .singleElement()
        .asString()
        .contains("skep upgrade finish");
  }

  @Test
  void anotherArchitectureIsRefused() {
    bench.put(
        "m1",
        new FoundImage(
            "shop:latest",
            ONE.id(),
            new Platform("arm64", "linux"),
            1,
            1,
            false,
            false,
            List.of()));
    assertThat(refusal(SHOP))
        .isEqualTo(
            "s_web: the image shop:latest is built for linux/arm64 (expected: linux/amd64, as its nodes are)");
  }

  @Test
  void withoutTheRightAManagersImageIsNeitherSentNorMentioned() {
    bench.reach = ImageAccess.QUERY;
    String without = refusal(SHOP);
    bench.build("m1", ONE);
    assertThat(refusal(SHOP)).isEqualTo(without).contains("use:image:name=shop");
    bench.built.add("shop");
    assertThat(refusal(SHOP)).contains("use:image:name=shop");
  }
}
