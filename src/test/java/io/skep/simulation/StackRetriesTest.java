package io.skep.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.entity.deployment.DeploymentSpec;
import io.skep.entity.deployment.DeploymentState;
import io.skep.model.DeploymentId;
import io.skep.model.spec.TaskState;
import io.skep.orchestrator.Forecast;
import io.skep.orchestrator.deploy.draft.Draft;
import io.skep.state.Versioned;
import io.skep.testdata.Seeds;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Deployments of the same files after a failure. */
final class StackRetriesTest {
  private static final DeploymentSpec LEAVES =
      new DeploymentSpec("s", "", "", null, 120, false, false);
  private static final String WEB = "a: {image: '%s', deploy: {replicas: 4}}";

  private final StackBench bench = new StackBench(Seeds.generator(1));

  /** The retry of a pipeline found nothing to change, and succeeded. */
  @Test
  void theRetryOfAFailureThatWasLeftFailsToo() {
    for (int attempt = 0; attempt < 3; attempt++) {
      assertThat(
              bench.end(bench.start(bench.draft(LEAVES, "one", "a: {image: 'crash:1'}"))).state())
          .isEqualTo(DeploymentState.FAILED);
    }
  }

  @Test
  void aComposeServiceRunsOncePerDeploymentUntilItHasCompleted() {
    DeploymentSpec compose = LEAVES.withFormat("compose");
    for (int runs = 1; runs <= 2; runs++) {
      Draft draft = bench.draft(compose, "one", "a: {image: 'crash:1'}");
      assertThat(bench.end(bench.start(draft)).state()).isEqualTo(DeploymentState.FAILED);
      assertThat(bench.swarm.view().tasks()).hasSize(runs);
    }
    String seed = "a: {image: 'ends:1'}";
    assertThat(bench.end(bench.start(bench.draft(compose, "one", seed))).state())
        .isEqualTo(DeploymentState.SUCCEEDED);
    assertThat(bench.draft(compose, "one", seed).changes().hasChanges()).isFalse();
  }

  private DeploymentId paused(String image) {
    DeploymentId id = bench.start(bench.draft(LEAVES, "one", WEB.formatted(image)));
    bench.end(id);
    assertThat(bench.service("a").hasPausedUpdate()).isTrue();
    return id;
  }

  private List<String> serving() {
    return bench.swarm.view().tasks().values().stream()
        .map(Versioned::value)
        .filter(task -> task.isRunnable() && task.state() == TaskState.RUNNING)
        .map(task -> task.spec().image())
        .toList();
  }

  /** Each retry took one more healthy task, and its rollback led to the spec that had failed. */
  @ParameterizedTest
  @CsvSource({"sick:1, sick:1", "sick:1, missing:1", "missing:1, sick:1"})
  void aFailureAfterPausedUpdatesReturnsToWhatWasRolledOut(String second, String third) {
    bench.deploy(WEB.formatted("web:1"));
    bench.deploy(WEB.formatted("web:2"));
    paused("sick:1");
    paused(second);
    Draft retry = bench.draft(WEB.formatted(third));
    assertThat(retry.warnings()).singleElement().asString().endsWith("returns to revision 2");
    assertThat(bench.end(bench.start(retry)).state()).isEqualTo(DeploymentState.ROLLED_BACK);
    assertThat(serving()).hasSize(4).containsOnly("web:2");
  }

  @Test
  void theUndoOfARepairDoesNotResumeThePausedUpdate() {
    bench.deploy(WEB.formatted("web:1"));
    paused("sick:1");
    bench.deploy(bench.undo(bench.deploy(WEB.formatted("web:3"))));
    assertThat(serving()).hasSize(4).containsOnly("web:1");
  }

  @Test
  void thePlanOfARetryHasAllTasksThatItReplaces() {
    bench.deploy(WEB.formatted("web:1"));
    paused("sick:1");
    assertThat(bench.forecast(bench.draft(WEB.formatted("sick:1"))).taskActions().get("s_a"))
        .filteredOn(move -> move.kind() == Forecast.Action.Kind.STOP)
        .hasSize(4);
  }

  /** Each retry went on with the next healthy task, until none was left. */
  @Test
  void retriesBeginWithTheSlotThatHasFailed() {
    bench.deploy(WEB.formatted("web:1"));
    for (int attempt = 0; attempt < 5; attempt++) {
      paused("sick:1");
      assertThat(serving()).containsExactly("web:1", "web:1", "web:1");
    }
    assertThat(bench.end(bench.startedFor(0, WEB.formatted("sick:1"))).state())
        .isEqualTo(DeploymentState.ROLLED_BACK);
    assertThat(serving()).hasSize(4).containsOnly("web:1");
  }
}
