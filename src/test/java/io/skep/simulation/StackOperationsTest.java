package io.skep.simulation;

import static io.skep.entity.deployment.Operation.RESTART;
import static io.skep.entity.deployment.Operation.START;
import static io.skep.entity.deployment.Operation.STOP;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.automation.CronPlanner;
import io.skep.diagnosis.verdict.HealthVerdict;
import io.skep.diagnosis.verdict.ServiceHealth;
import io.skep.entity.deployment.Deployment;
import io.skep.entity.deployment.DeploymentState;
import io.skep.entity.deployment.Operation;
import io.skep.entity.deployment.ServiceStep;
import io.skep.entity.task.Task;
import io.skep.entity.task.TaskEvent.TaskCreated;
import io.skep.model.DeploymentId;
import io.skep.model.NodeId;
import io.skep.model.limit.Limits;
import io.skep.model.spec.RestartLabel;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.StoppedLabel;
import io.skep.model.spec.TaskState;
import io.skep.orchestrator.deploy.draft.Draft;
import io.skep.state.Versioned;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Stacks and services are stopped, started and restarted. {@link StackLaws} checks the order. */
class StackOperationsTest {
  private static final String SHOP =
      """
      db: {image: 'slow:1', restart: always}
      seed: {image: 'job:1', depends_on: [db]}
      migrate: {image: 'job:1', depends_on: {db: {condition: service_healthy}}}
      web:
        image: 'web:1'
        restart: 'no'
        depends_on: {migrate: {condition: service_completed_successfully}}
        deploy: {replicas: 2}
      agent: {image: 'web:1', restart: always, deploy: {mode: global}}
      """;
  private static final String WEB = "web: {image: '%s', restart: always, deploy: {%s}}\n";

  private final StackBench bench = new ComposeBench().stacks;

  /** The slot of each task that was created since the last deployment of files. */
  private final List<String> created = new ArrayList<>();

  private String format = "compose";

  StackOperationsTest() {
    bench.swarm.listen(
        (_, _, logged) -> {
          if (logged.recorded().event() instanceof TaskCreated task) {
            created.add(task.serviceName().substring(2) + "." + task.slot());
          }
        });
  }

  @ParameterizedTest
  @ValueSource(strings = {"compose", "stack"})
  void aStopAndAStartLeaveTheSpecsAndRepeatNoFinishedWork(String readAs) {
    format = readAs;
    String files = SHOP.replace("seed: {", "seed: {deploy: {restart_policy: {condition: none}}, ");
    deploy(files);
    Map<String, ServiceSpec> specs = StackLaws.specs(bench.swarm.view());

    operate(STOP);
    bench.swarm.killLeader();
    bench.swarm.nodes().forEach(SimulatedNode::powerOff);
    bench.swarm.nodes().forEach(SimulatedNode::powerOn);
    run(120);
    assertThat(created).isEmpty();
    assertThat(bench.swarm.nodes()).allMatch(node -> node.running().isEmpty());
    assertThat(tasks("web")).hasSize(2).allMatch(task -> task.desired() == TaskState.SHUTDOWN);
    assertThat(verdict("web").code()).isEqualTo("stopped");
    assertThat(bench.operation(STOP).changes().hasChanges()).isFalse();

    operate(START);
    assertEachRanOnceInOrder();
    assertThat(StackLaws.specs(bench.swarm.view())).isEqualTo(specs);
    assertThat(bench.operation(START).changes().hasChanges()).isFalse();
    assertThat(draft(files).changes().hasChanges()).isFalse();
  }

  @Test
  void aRestartIsMarkedAndLeavesNothingToDeployOrToUndo() {
    DeploymentId release = deploy(SHOP);
    operate(RESTART);
    assertEachRanOnceInOrder();
    assertThat(tasks("web").filter(Task::isRunning))
        .hasSize(2)
        .allMatch(task -> RestartLabel.marksRestart(task.serviceLabels(), task.spec()));
    assertThat(draft(SHOP).changes().hasChanges()).isFalse();
    assertThat(bench.undo(release).problems()).isEmpty();

    bench.edit("db", spec -> spec.withImage("web:2"));
    assertThat(bench.service("db").spec().label(RestartLabel.LABEL)).isEmpty();
  }

  @Test
  void theLabelIsRefusedWhileALeaderMightIgnoreIt() {
    StackBench old = new StackBench(new Random(1));
    var _ = old.swarm.users().cluster(Administrator.initialization("swarm", 4), old.swarm.user());
    old.deploy(StackBench.CHAIN);
    assertThat(old.forecast(old.operation(STOP)).refusals())
        .singleElement()
        .asString()
        .contains("skep upgrade finish");
  }

  @Test
  void aStartFillsTheSlotsThatWereStopped() {
    deploy(WEB.formatted("web:1", "replicas: 4"));
    bench.availability(
        tasks("web").filter(it -> it.slot() == 2).findFirst().orElseThrow().nodeId(), "drain");
    run(60);
    deploy(WEB.formatted("web:1", "replicas: 6"));
    bench.swarm.nodes().forEach(node -> bench.availability(node.id(), "active"));
    deploy(WEB.formatted("web:1", "replicas: 7"));
    deploy(WEB.formatted("web:1", "replicas: 3"));
    List<String> slots =
        tasks("web").filter(Task::isRunning).map(it -> "web." + it.slot()).toList();
    assertThat(slots).contains("web.7");
    operate(STOP);
    operate(START);
    assertThat(created).containsExactlyInAnyOrderElementsOf(slots);
  }

  @Test
  void aServiceStopsAloneAndStartsWithWhatItNeeds() {
    deploy(SHOP);
    assertThat(changed(bench.operation(STOP, "db"))).containsExactly("s_db");
    assertThat(changed(bench.operation(STOP, "db", "web"))).containsExactly("s_web", "s_db");
    operate(STOP);
    assertThat(changed(bench.operation(START, "web"))).containsExactly("s_db", "s_web");
    assertThat(changed(bench.operation(RESTART))).containsExactly("s_agent", "s_db", "s_web");
  }

  @Test
  void aRestartTakesAlongTheServicesThatAskForIt() {
    deploy(
        StackBench.CHAIN
            + "c: {image: 'web:1', depends_on: {a: {condition: service_started, restart: true}}}");
    assertThat(changed(bench.operation(RESTART, "a"))).containsExactly("s_a", "s_c");
  }

  @Test
  void finishedWorkRunsAgainOnlyIfItIsNamed() {
    deploy(SHOP);
    operate(START, "seed");
    operate(RESTART, "migrate");
    assertThat(created).containsExactly("seed.1", "migrate.0");
  }

  @Test
  void aStartBringsBackAServiceThatHasCrashedForGood() {
    deploy("web: {image: 'web:1', restart: 'no'}");
    bench.swarm.nodes().forEach(SimulatedNode::crashOne);
    run(30);
    assertThat(verdict("web").code()).isEqualTo("gave-up");
    operate(START);
    assertThat(verdict("web").code()).isEqualTo("running");
  }

  @Test
  void aStopGoesPastANodeThatIsDownAndFailsUntilThatIsBack() {
    deploy(SHOP);
    SimulatedNode away =
        bench.swarm.nodes().stream()
            .filter(it -> it.id().equals(bench.node("n2")))
            .findFirst()
            .orElseThrow();
    away.reachable(false);
    for (int i = 0; i < 2; i++) {
      Draft stop = bench.operation(STOP);
      assertThat(bench.forecast(stop).refusals()).isEmpty();
      Deployment end = bench.end(bench.start(stop));
      assertThat(end.state()).isEqualTo(DeploymentState.FAILED);
      assertThat(end.finishedStep("s_agent", false).orElseThrow().problem())
          .isEqualTo("1 task has not stopped yet; no answer from n2");
    }
    assertThat(verdict("agent").code()).isEqualTo("stopping");
    assertThat(bench.swarm.nodes()).allMatch(node -> node.equals(away) || node.running().isEmpty());

    away.reachable(true);
    run(60);
    assertThat(away.running()).isEmpty();
    assertThat(bench.operation(STOP).changes().hasChanges()).isFalse();
  }

  @Test
  void aDeploymentStartsAStoppedStackWithoutCanariesAndItsRollbackStopsItAgain() {
    String canary = "labels: {io.skep.canary: '1'}";
    deploy(WEB.formatted("web:1", canary));
    operate(STOP);
    assertThat(bench.end(bench.start(draft(WEB.formatted("crash:1", canary)))).state())
        .isEqualTo(DeploymentState.ROLLED_BACK);
    assertThat(verdict("web").code()).isEqualTo("stopped");

    deploy(WEB.formatted("web:2", canary));
    assertThat(verdict("web").code()).isEqualTo("running");
    assertThat(bench.service("web").previousSpec()).matches(spec -> !StoppedLabel.isStopped(spec));
  }

  @Test
  void aRestartHasNoCanariesAndIsRefusedWhileSomeWait() {
    deploy(WEB.formatted("web:1", "labels: {io.skep.canary: '1'}"));
    operate(RESTART);
    bench.edit("web", spec -> spec.withImage("web:2"));
    assertThat(bench.operation(STOP).problems()).singleElement().asString().contains("canaries");
  }

  @Test
  void anUpdateOfAStoppedServiceCompletesAndTakesEffectAtTheStart() {
    deploy(WEB.formatted("web:1", ""));
    operate(STOP);
    bench.edit("web", spec -> StackFile.scaled(spec.withImage("web:2"), 2L));
    run(5);
    assertThat(bench.service("web").updateStatus().state()).isEqualTo("completed");
    assertThat(created).isEmpty();
    operate(START);
    assertThat(tasks("web").filter(Task::isRunning).map(task -> task.spec().image()))
        .containsExactly("web:2", "web:2");
    assertThat(bench.service("web").previousSpec().image()).isEqualTo("web:1");
  }

  @Test
  void anUndoOfAStopStartsAndItsUndoStops() {
    deploy(SHOP);
    DeploymentId undo = bench.deploy(bench.undo(operate(STOP)));
    assertEachRanOnceInOrder();
    bench.deploy(bench.undo(undo));
    assertThat(bench.swarm.nodes()).allMatch(node -> node.running().isEmpty());
  }

  @Test
  void anAutoscaledServiceKeepsItsReplicas() {
    String files =
        WEB.formatted(
            "web:1",
            "replicas: 2, labels: {io.skep.autoscale.min: '1', io.skep.autoscale.max: '5', io.skep.autoscale.cpu: '50'}");
    deploy(files);
    bench.autoscale("web", 4);
    Stream.of(STOP, START, RESTART).forEach(this::operate);
    assertThat(tasks("web").filter(Task::isRunning)).hasSize(4);
    assertThat(draft(files).changes().hasChanges()).isFalse();
  }

  @Test
  void aStoppedScheduleHasNoRunsAndMakesNoneUp() {
    bench.swarm.equipLeaders(
        leader -> leader.add(new CronPlanner(Limits.DEFAULT), leader.commands()));
    deploy(
        "report: {image: 'job:1', deploy: {mode: replicated-job, labels: {io.skep.cron: '30 * * * *'}}}");
    assertThat(bench.operation(RESTART).changes().hasChanges()).isFalse();
    operate(STOP);
    run(7_200);
    operate(START);
    run(30);
    assertThat(created).isEmpty();
    assertThat(verdict("report").code()).isEqualTo("job-scheduled");
    run(3_600);
    assertThat(created).containsExactly("report.0");
  }

  @Test
  void theOrderOutlastsManyRestarts() {
    deploy(StackBench.CHAIN);
    for (int i = 0; i < 21; i++) {
      operate(RESTART, "a");
    }
    assertThat(changed(bench.operation(STOP))).containsExactly("s_b", "s_a");
  }

  @ParameterizedTest
  @CsvSource({"START, drain", "START, pause", "RESTART, pause"})
  void noOperationBeginsWithoutTheData(Operation operation, String availability) {
    format = "stack";
    deploy("db: {image: 'web:1', volumes: [{type: volume, source: data, target: /d}]}");
    NodeId home = tasks("db").findFirst().orElseThrow().nodeId();
    if (operation == START) {
      operate(STOP);
    }
    bench.availability(home, availability);
    run(600);

    assertThat(bench.forecast(bench.operation(operation)).refusals()).isNotEmpty();

    bench.availability(home, "active");
    operate(operation);
    assertThat(tasks("db").filter(Task::isRunning).map(Task::nodeId)).containsExactly(home);
  }

  @ParameterizedTest
  @ValueSource(strings = {"compose", "stack"})
  void aRefusedStartAdvisesAMoveOnlyFromANodeThatIsUp(String readAs) {
    format = readAs;
    deploy("db: {image: 'web:1', volumes: [{type: volume, source: data, target: /d}]}");
    NodeId home = tasks("db").findFirst().orElseThrow().nodeId();
    operate(STOP);
    bench.availability(home, "drain");
    run(600);
    assertThat(bench.forecast(bench.operation(START)).refusals())
        .singleElement()
        .asString()
        .contains("make that node available, or run 'skep data move s_db.1'");

    bench.swarm.nodes().stream()
        .filter(it -> it.id().equals(home))
        .forEach(SimulatedNode::powerOff);
    run(600);
    assertThat(bench.forecast(bench.operation(START)).refusals())
        .singleElement()
        .asString()
        .contains("make that node available")
        .doesNotContain("skep data move");
  }

  private void assertEachRanOnceInOrder() {
    assertThat(created)
        .containsExactlyInAnyOrder("db.1", "web.1", "web.2", "agent.0", "agent.0", "agent.0")
        .containsSubsequence("db.1", "web.1")
        .containsSubsequence("db.1", "web.2");
  }

  private Draft draft(String services) {
    return bench.draft(StackBench.USUAL.withFormat(format), "one", services);
  }

  private DeploymentId deploy(String services) {
    DeploymentId id = bench.deploy(draft(services));
    run(30);
    created.clear();
    return id;
  }

  private DeploymentId operate(Operation operation, String... services) {
    DeploymentId id = bench.deploy(bench.operation(operation, services));
    assertThat(bench.get(id).state()).isEqualTo(DeploymentState.SUCCEEDED);
    return id;
  }

  private static List<String> changed(Draft draft) {
    return draft.changes().services().stream()
        .filter(ServiceStep::changesService)
        .map(ServiceStep::name)
        .toList();
  }

  private HealthVerdict verdict(String service) {
    return ServiceHealth.of(bench.swarm.view(), bench.id(service), bench.swarm.clock().instant())
        .verdict();
  }

  private Stream<Task> tasks(String service) {
    return bench.swarm.view().tasks().values().stream()
        .map(Versioned::value)
        .filter(task -> task.serviceName().equals("s_" + service));
  }

  private void run(int seconds) {
    bench.swarm.run(Duration.ofSeconds(seconds));
  }
}
