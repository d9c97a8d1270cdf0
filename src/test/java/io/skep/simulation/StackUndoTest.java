package io.skep.simulation;

import static io.skep.simulation.StackBench.CHAIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.entity.deployment.DeploymentEvent.StepFinished;
import io.skep.entity.deployment.DeploymentState;
import io.skep.model.DeploymentId;
import io.skep.model.EntityKind;
import io.skep.testdata.Seeds;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Deployments that take an earlier one back. */
final class StackUndoTest {
  private final StackBench bench = new StackBench(Seeds.generator(1));

  @Test
  void withoutARollbackItStopsWhereItIsAndCanBeUndone() {
    bench.deploy(CHAIN);
    DeploymentId id = bench.startedFor(2, CHAIN.replace("web:1", "web:2"));
    assertThat(bench.forecast(bench.draft(CHAIN)).refusals())
        .singleElement()
        .asString()
        .contains("has the deployment " + id);
    bench.cancel(id, false);
    assertThat(bench.end(id).state()).isEqualTo(DeploymentState.FAILED);
    assertThat(bench.service("a").spec().image()).isEqualTo("web:2");
    bench.deploy(bench.undo(id));
    assertThat(bench.draft(CHAIN).changes().hasChanges()).isFalse();
  }

  @Test
  void anUndoKeepsLaterChangesAndCanBeUndone() {
    bench.deploy(CHAIN);
    DeploymentId id = bench.deploy(CHAIN.replace("web:1", "web:2"));
    bench.edit("a", spec -> spec.withLabel("note", "mine"));
    DeploymentId undo = bench.deploy(bench.undo(id));
    assertThat(bench.service("a").spec().image()).isEqualTo("web:1");
    assertThat(bench.undo(id).changes().hasChanges()).isFalse();
    bench.deploy(bench.undo(undo));
    assertThat(bench.service("a").spec().image()).isEqualTo("web:2");
    assertThat(bench.service("a").spec().label("note")).contains("mine");
    bench.edit("b", spec -> spec.withImage("web:3"));
    assertThat(bench.undo(id).problems()).singleElement().asString().contains("s_b", "Image");
  }

  @Test
  void anUndoWarnsOfTheMeaningOfAScheduleThatItCreatesAgain() {
    String job =
        """
        a:
          image: 'web:1'
          deploy:
            mode: replicated-job
            restart_policy: {condition: none}
            labels: {io.skep.cron: '0 0 9 1-7 * MON'}
        """;
    DeploymentId removal = bench.deploy(bench.undo(bench.deploy(job)));
    assertThat(bench.undo(removal).warnings())
        .anyMatch(warning -> warning.startsWith("s_a: schedule '0 0 9 1-7 * MON' is due on"));
  }

  /** The undo of an undo was refused, as the stack's network had gone with it. */
  @Test
  void aNetworkComesBackWithItsServices() {
    DeploymentId undo = bench.deploy(bench.undo(bench.deploy(CHAIN)));
    assertThat(bench.swarm.view().shared().named(EntityKind.NETWORK, "s_default")).isEmpty();
    assertThat(bench.undo(undo).fingerprint()).isEqualTo(bench.undo(undo).fingerprint());
    DeploymentId again = bench.deploy(bench.undo(undo));
    assertThat(bench.draft(CHAIN).changes().services()).noneMatch(step -> step.changesService());
    bench.deploy(bench.undo(again));
    assertThat(bench.swarm.view().shared().named(EntityKind.NETWORK, "s_default")).isEmpty();
  }

  @Test
  void aConfigThatIsGoneIsNamedUntilAnotherHasItsName() {
    String services = "a: {image: 'web:1', configs: [{source: c}]}";
    DeploymentId undo = bench.deploy(bench.undo(bench.deploy(services)));
    assertThat(bench.undo(undo).problems())
        .singleElement()
        .asString()
        .contains("needs the config s_c, which was removed");
    bench.deploy(services.replace("a:", "b:"));
    bench.deploy(bench.undo(undo));
    assertThat(bench.service("a").spec().taskTemplate().containerSpec().configs())
        .isEqualTo(bench.service("b").spec().taskTemplate().containerSpec().configs());
  }

  /** The service restarted before its dependency went back, and so kept its dead connections. */
  @Test
  void aRestartFollowsItsDependencyOnTheWayBackToo() {
    String first =
        """
        a: {image: 'web:1'}
        b: {image: 'web:3', depends_on: {a: {condition: service_healthy, restart: true}}}
        c: {image: 'web:1', depends_on: {b: {condition: service_healthy}}}
        """;
    bench.deploy(first);
    DeploymentId undo = bench.deploy(bench.undo(bench.deploy(first.replace("web:1", "web:2"))));
    assertThat(bench.get(undo).finished())
        .extracting(StepFinished::object)
        .containsExactly("s_c", "s_a", "s_b");
    assertThat(bench.get(bench.deploy(bench.undo(undo))).finished())
        .extracting(StepFinished::object)
        .containsSubsequence("s_a", "s_b")
        .containsSubsequence("s_a", "s_c");
  }

  /** The migration ran before its database, and failed. */
  @Test
  void theUndoOfAnUndoHasTheOrderOfTheDeployment() {
    String services =
        """
        db: {image: 'slow:1'}
        job: {image: 'job:1', depends_on: {db: {condition: service_healthy}}}
        app: {image: 'web:1', depends_on: {job: {condition: service_completed_successfully}}}
        """;
    for (String release :
        List.of(services, services.replace(":1'", ":2'").replace("slow", "web"))) {
      DeploymentId again =
          bench.deploy(bench.undo(bench.deploy(bench.undo(bench.deploy(release)))));
      assertThat(bench.get(again).finished())
          .extracting(StepFinished::object)
          .containsExactly("s_db", "s_job", "s_app");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "jobfail:1, ROLLED_BACK",
    "missing:1, ROLLED_BACK",
    "job:1, SUCCEEDED",
    "web:1, SUCCEEDED"
  })
  void theFirstRunOfAScheduledJobIsWatchedForAWhile(String image, DeploymentState end) {
    String job =
        "a: {image: '"
            + image
            + "', deploy: {mode: replicated-job, restart_policy: {condition: none}, labels: {io.skep.cron: '@daily'}}}";
    assertThat(bench.end(bench.start(bench.draft(job))).state()).isEqualTo(end);
  }

  @Test
  void theRunOfAnEarlierSpecProvesNothingAboutAScheduledJob() {
    String job =
        "a: {image: 'web:1', deploy: {mode: replicated-job, restart_policy: {condition: none}, labels: {io.skep.cron: '@daily'}}}";
    bench.deploy(job);
    assertThat(bench.end(bench.start(bench.draft(job.replace("web:1", "jobfail:1")))).state())
        .isEqualTo(DeploymentState.ROLLED_BACK);
  }
}
