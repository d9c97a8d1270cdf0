package io.skep.simulation;

import static io.skep.simulation.StackBench.CHAIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.audit.history.Revision;
import io.skep.audit.history.RevisionPage;
import io.skep.audit.history.ServiceRevisions;
import io.skep.entity.deployment.DeploymentState;
import io.skep.entity.service.ServiceCommand.PromoteCanaries;
import io.skep.entity.service.ServiceCommand.RollBackService;
import io.skep.model.DeploymentId;
import io.skep.model.limit.Limits;
import io.skep.model.spec.UpdateState;
import io.skep.model.spec.UpdateStatus;
import io.skep.orchestrator.deploy.Progress;
import io.skep.testdata.Seeds;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** Deployments of services with canaries. */
final class StackCanariesTest {
  private final StackBench bench = new StackBench(Seeds.generator(1));

  private static String canary(String image) {
    return CHAIN
        .replace("web:1", image)
        .replaceFirst("}", ", deploy: {replicas: 2, labels: {io.skep.canary: '1'}}}");
  }

  @Test
  void canariesHoldUpTheirDependentsWithoutATimeoutAndAnUndoHasNone() {
    bench.deploy(canary("web:1"));
    assertThat(bench.forecast(bench.draft(canary("web:2"))).ranToEnd()).isTrue();
    DeploymentId id = bench.startedFor(300, canary("web:2"));
    assertThat(bench.service("b").spec().image()).isEqualTo("web:1");
    assertThat(
            Progress.of(
                    bench.swarm.view(),
                    id,
                    bench.get(id),
                    bench.swarm.clock().instant(),
                    Limits.DEFAULT)
                .getFirst()
                .detail())
        .contains("promot")
        .doesNotContain("tasks are up");
    bench
        .swarm
        .users()
        .service(
            bench.id("a"), new PromoteCanaries(bench.service("a").revision()), bench.swarm.user());
    assertThat(bench.end(id).state()).isEqualTo(DeploymentState.SUCCEEDED);
    bench.deploy(bench.undo(id));
  }

  @Test
  void aRollbackCountsAlthoughAScalingHasClearedItsStatus() {
    bench.deploy(canary("web:1"));
    DeploymentId id = bench.startedFor(10, canary("web:2"));
    bench
        .swarm
        .users()
        .service(
            bench.id("a"),
            new RollBackService(
                bench.service("a").revision(),
                new UpdateStatus(UpdateState.ROLLBACK_STARTED, null, null, "by hand")),
            bench.swarm.user());
    bench.edit("a", spec -> spec.withMode(Specs.replicated("", 3).mode()));
    assertThat(bench.end(id).failure().reason()).isEqualTo("s_a: by hand");
  }

  @Test
  void aCanaryWithoutRoomIsRefused() {
    UnaryOperator<String> full =
        image ->
            canary(image)
                .replace("replicas: 2", "replicas: 3, placement: {max_replicas_per_node: 1}");
    bench.deploy(full.apply("web:1"));
    assertThat(bench.forecast(bench.draft(full.apply("web:2"))).refusals())
        .singleElement()
        .asString()
        .contains("max replicas");
  }

  /** The scaling was listed as rolled back although it stayed, and the canaries as superseded. */
  @Test
  void theOutcomeOfCanariesBelongsToTheirRevisionAndNotToAScaling() {
    bench.deploy(canary("web:1"));
    DeploymentId id = bench.startedFor(10, canary("web:2"));
    bench.edit("a", spec -> spec.withMode(Specs.replicated("", 3).mode()));
    bench.swarm.run(Duration.ofSeconds(10));
    assertThat(bench.revisions(bench.id("a")).get(2).orElseThrow().isSuperseded(3)).isFalse();
    bench.cancel(id, true);
    bench.end(id);
    ServiceRevisions revisions = bench.revisions(bench.id("a"));
    List<Revision> all = revisions.all().map(RevisionPage.Entry::revision).toList();
    assertThat(all)
        .extracting(each -> each.rolloutStatus() == null ? "" : each.rolloutStatus().state())
        .containsExactly("", "rollback_started", "", "rollback_completed");
    all.forEach(each -> assertThat(revisions.get(each.number())).contains(each));
    assertThat(all.getLast().spec().replicas()).contains(3L);
  }
}
