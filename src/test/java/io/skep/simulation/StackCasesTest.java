package io.skep.simulation;

import static io.skep.simulation.StackBench.CHAIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.audit.difference.Differences;
import io.skep.audit.history.RevisionPage;
import io.skep.entity.retention.HistoryRemoved;
import io.skep.entity.service.ServiceCommand.CreateService;
import io.skep.model.DeploymentId;
import io.skep.model.EmptiedEvent;
import io.skep.model.Recorded;
import io.skep.model.ServiceId;
import io.skep.model.display.SecretMasking;
import io.skep.model.spec.EndpointSpec;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskSpec;
import io.skep.model.spec.container.ConfigReference;
import io.skep.model.spec.node.Platform;
import io.skep.orchestrator.deploy.draft.Draft;
import io.skep.orchestrator.deploy.draft.StackOptions;
import io.skep.state.DerivedStates;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.state.checkpoint.ViewFormat;
import io.skep.testdata.Seeds;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Deployments in situations that random stacks do not reach. */
final class StackCasesTest {
  private static final String PORT =
      "%s: {image: 'web:1', ports: [{target: 80, published: '%d', mode: %s}], deploy: {mode: global}}\n";

  private final StackBench bench = new StackBench(Seeds.generator(1));

  @Test
  void aChangeByAnotherIsNotOverwritten() {
    bench.deploy(CHAIN);
    DeploymentId id = bench.startedFor(2, CHAIN.replace("web:1", "web:2"));
    bench.edit("a", spec -> spec.withLabel("note", "mine"));
    bench.edit("b", spec -> spec.withImage("web:3"));
    assertThat(bench.end(id).failure().reason())
        .isEqualTo("s_b: another request has changed it since the deployment began");
    assertThat(bench.service("b").spec().image()).isEqualTo("web:3");
    assertThat(bench.service("a").spec().image()).isEqualTo("web:1");
    assertThat(bench.service("a").spec().label("note")).contains("mine");
  }

  @Test
  void aStackThatIsRemovedMeanwhileStaysRemoved() {
    bench.deploy(CHAIN);
    DeploymentId id = bench.startedFor(2, CHAIN.replace("web:1", "web:2"));
    bench.remove("a");
    bench.remove("b");
    assertThat(bench.end(id).failure().reason()).endsWith("it was removed meanwhile");
    assertThat(bench.swarm.view().services()).isEmpty();
  }

  @Test
  void aRefusalOnTheWayTakesAllBack() {
    DeploymentId id = bench.startedFor(2, CHAIN);
    bench.edit("a", spec -> spec);
    bench
        .swarm
        .users()
        .service(
            new ServiceId("other"),
            new CreateService(Specs.replicated("s_b", 0).build()),
            bench.swarm.user());
    assertThat(bench.end(id).failure().reason()).startsWith("s_b: ").contains("already exists");
    assertThat(bench.swarm.view().services()).containsOnlyKeys(new ServiceId("other"));
  }

  @Test
  void whatFitsOnlyAloneIsRefusedUnlessAllowed() {
    String large =
        "%s: {image: 'web:1', deploy: {replicas: 2, resources: {reservations: {cpus: 3}}}}\n";
    String both = large.formatted("a") + large.formatted("b");
    assertThat(bench.forecast(bench.draft(both)).refusals())
        .singleElement()
        .asString()
        .contains("s_b: 1 of its tasks", "insufficient resources");
    assertThat(bench.end(bench.start(bench.draft(both))).failure().reason())
        .contains("still pending after 120 s");
    bench.deploy(bench.draft(StackBench.USUAL.withPendingAllowed(), "one", both));
  }

  @ParameterizedTest
  @ValueSource(strings = {"host", "ingress"})
  void aPortMovesToAnotherServiceButNotInACircle(String mode) {
    bench.deploy(PORT.formatted("old", 80, mode));
    bench.deploy(PORT.formatted("b", 80, mode));
    bench.deploy(PORT.formatted("a", 80, mode) + PORT.formatted("b", 81, mode));
    assertThat(
            bench
                .forecast(
                    bench.draft(PORT.formatted("a", 81, mode) + PORT.formatted("b", 80, mode)))
                .refusals())
        .singleElement()
        .asString()
        .contains("circle");
  }

  @ParameterizedTest
  @ValueSource(strings = {"{condition: none}", "{condition: on-failure}", "{delay: 24h}"})
  void aServiceThatIsMeantToEndIsNoFailure(String policy) {
    String once = "a: {image: 'job:1', deploy: {restart_policy: %s}}".formatted(policy);
    bench.deploy(once);
    bench.deploy(once.replace("job:1", "ends:1"));
    assertThat(bench.draft(once.replace("job:1", "ends:1")).changes().hasChanges()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "mode: replicated",
        "mode: replicated-job",
        "mode: replicated-job, labels: {io.skep.cron: '@daily'}"
      })
  void aRestartAfterTheTimeoutIsNotWaitedFor(String deploy) {
    String services =
        "a: {image: 'crash:1', deploy: {%s, restart_policy: {delay: 15m}}}".formatted(deploy);
    assertThat(bench.end(bench.start(bench.draft(services))).failure().reason())
        .contains("its restart delay is longer than the timeout of 120 s");
  }

  @Test
  void contentsGetVersionsOfWhichPruningLeavesFive() {
    String services = "a: {image: 'web:1', configs: [{source: c}]}";
    for (String content : List.of("a", "b", "c", "d", "e", "f", "e")) {
      bench.deploy(bench.draft(StackBench.USUAL, content, services));
    }
    assertThat(bench.swarm.view().shared().configs().values())
        .extracting(each -> each.value().name())
        .containsOnly("s_c.v2", "s_c.v3", "s_c.v4", "s_c.v5", "s_c.v6");
    ConfigReference used =
        bench.service("a").spec().taskTemplate().containerSpec().configs().getFirst();
    assertThat(used.configName()).isEqualTo("s_c.v5");
  }

  @Test
  void aServiceRestartsWithItsDependencyIfItAsksForThat() {
    String chain = CHAIN.replace("healthy", "healthy, restart: true");
    bench.deploy(chain);
    String next = chain.replaceFirst("web:1", "web:2");
    bench.deploy(next);
    assertThat(bench.service("b").spec().taskTemplate().forceUpdate()).isOne();
    assertThat(bench.draft(next).changes().hasChanges()).isFalse();
  }

  @Test
  void aCheckpointKeepsTheProgress() throws IOException {
    bench.deploy(CHAIN);
    bench.startedFor(2, CHAIN.replace("web:1", "web:2"));
    var known = bench.swarm.view().shared().deployments();
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ViewFormat.write(bench.swarm.view(), out);
    assertThat(known.underWay().values()).singleElement().matches(done -> done.size() == 1);
    assertThat(ViewFormat.read(new ByteArrayInputStream(out.toByteArray())).shared().deployments())
        .isEqualTo(known);
  }

  @Test
  void anotherOrderOfPortsIsNoChange() {
    String two =
        "a: {image: 'web:1', ports: [{target: 80, published: '80'}, {target: 81, published: '81'}]}";
    bench.deploy(two);
    bench.edit(
        "a",
        it ->
            new ServiceSpec(
                it.name(),
                it.labels(),
                it.taskTemplate(),
                it.mode(),
                null,
                null,
                null,
                new EndpointSpec("vip", it.endpointSpec().ports().reversed())));
    assertThat(bench.draft(two).changes().hasChanges()).isFalse();
  }

  @Test
  void theViewIsTheSameWithoutTheEventsThatTheRetentionRemoves() {
    DeploymentId old = bench.deploy(CHAIN);
    DeploymentId running = bench.startedFor(2, CHAIN.replace("web:1", "web:2"));
    SwarmView horizon = bench.swarm.view();
    bench
        .swarm
        .users()
        .recordRetention(
            new HistoryRemoved(
                horizon.index(),
                bench.swarm.clock().instant(),
                0,
                0,
                DerivedStates.extract(horizon)),
            bench.swarm.user());
    SwarmView replayed =
        SwarmView.empty()
            .applyAll(
                bench.swarm.log().log().stream()
                    .map(
                        each ->
                            each.id().equals(old.value())
                                ? new LoggedEvent(
                                    each.index(),
                                    each.persistenceId(),
                                    new Recorded<>(
                                        each.recorded().meta(), new EmptiedEvent("any", "")))
                                : each)
                    .toList());
    assertThat(horizon.isGone("deployment|" + old)).isTrue();
    assertThat(horizon.isGone("deployment|" + running)).isFalse();
    assertThat(replayed.shared().deployments())
        .isEqualTo(bench.swarm.view().shared().deployments());
    assertThat(replayed.shared().deployments().all()).containsOnlyKeys(running);
  }

  @Test
  void anAutoscaledServiceKeepsItsReplicasBothWays() {
    String scaled =
        "a: {image: 'web:1', deploy: {labels: {io.skep.autoscale.max: '5', io.skep.autoscale.cpu: '50'}}}";
    bench.deploy(scaled);
    bench.edit("a", spec -> spec.withMode(Specs.replicated("", 4).mode()));
    assertThat(bench.draft(scaled).changes().hasChanges()).isFalse();
    DeploymentId id = bench.deploy(scaled.replace("web:1", "web:2"));
    assertThat(bench.service("a").spec().replicas()).contains(4L);
    bench.edit("a", spec -> spec.withMode(Specs.replicated("", 1).mode()));
    bench.deploy(bench.undo(id));
    assertThat(bench.service("a").spec().image()).isEqualTo("web:1");
    assertThat(bench.service("a").spec().replicas()).contains(1L);
  }

  @Test
  void aDigestStaysUntilTheRegistryHasAnother() {
    String app = "a: {image: '%s'}".formatted(Images.TRACKED_SERVICE);
    bench.resolved.put(
        Images.TRACKED_SERVICE,
        new StackOptions.Resolved(
            "sha256:" + "a".repeat(64), List.of(new Platform("amd64", "linux"))));
    bench.deploy(app.replace("}", ", deploy: {replicas: 0}}"));
    bench.resolved.clear();
    Function<Draft, TaskSpec> task =
        draft -> draft.changes().services().getFirst().to().spec().taskTemplate();
    assertThat(task.apply(bench.draft(app))).isEqualTo(bench.service("a").spec().taskTemplate());
    bench.resolved.put(
        Images.TRACKED_SERVICE, new StackOptions.Resolved("sha256:" + "b".repeat(64), List.of()));
    assertThat(task.apply(bench.draft(app)).image())
        .isEqualTo(Images.TRACKED_SERVICE + "@sha256:" + "b".repeat(64));
  }

  @Test
  void mistakesThatOnlyShowOnNodesAreNamed() {
    assertThat(bench.end(bench.startedFor(0, "init: {image: 'ends:1'}")).failure().reason())
        .contains("exit with 0", "replicated-job");
    assertThat(
            bench
                .draft("a: {image: 'web:1', volumes: [{type: volume, target: 'd:/d'}]}")
                .problems())
        .containsExactly("s_a: mount target: d:/d (expected: an absolute path)");
  }

  @Test
  void theRerunOfAJobIsNamedAmongItsRevisions() {
    String services = CHAIN + "job: {image: 'job:1', deploy: {mode: replicated-job}}";
    bench.deploy(services);
    bench.deploy(services.replace("web:1", "web:2"));
    RevisionPage.Entry last = bench.revisions(bench.id("job")).all().toList().getLast();
    assertThat(last.revision().describeChanges(last.before(), Differences.of(SecretMasking.ON)))
        .isEqualTo("the job runs again");
  }
}
