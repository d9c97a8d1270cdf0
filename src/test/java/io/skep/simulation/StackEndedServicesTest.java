package io.skep.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.entity.deployment.DeploymentSpec;
import io.skep.entity.deployment.DeploymentState;
import io.skep.entity.task.Task;
import io.skep.entity.task.TaskEvent.TaskCreated;
import io.skep.model.DeploymentId;
import io.skep.model.NodeId;
import io.skep.orchestrator.deploy.draft.Draft;
import io.skep.state.Versioned;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A seed or a migration of a Compose file runs once, whatever is taken back. */
class StackEndedServicesTest {
  private static final DeploymentSpec COMPOSE = StackBench.USUAL.withFormat("compose");
  private static final DeploymentSpec LEAVES =
      new DeploymentSpec("s", "", "", null, 120, false, false).withFormat("compose");
  private static final String WEB = "web: {image: 'web:1', restart: always}\n";
  private static final String NEXT_WEB = "web: {image: 'web:2', restart: always}\n";
  private static final String BAD_WEB =
      "web: {image: 'crash:1', restart: always, depends_on: [seed]}\n";

  private final StackBench bench = new ComposeBench().stacks;

  /** The image of each task that the service {@code seed} has had. */
  private final List<String> runs = new ArrayList<>();

  StackEndedServicesTest() {
    bench.swarm.listen(
        (_, _, logged) -> {
          if (logged.recorded().event() instanceof TaskCreated task
              && task.serviceName().equals("s_seed")) {
            runs.add(task.spec().image());
          }
        });
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "restart: 'no'", "restart: on-failure"})
  void aRollbackGivesItsSpecBackWithoutARun(String restart) {
    deploy(seed("job:1", restart) + WEB);
    rolledBack(seed("job:2", restart) + BAD_WEB);
    assertThat(bench.service("seed").spec().image()).isEqualTo("job:1");
    assertThat(runs).containsExactly("job:1", "job:2");

    assertThat(draft(seed("job:1", restart) + WEB).changes().hasChanges()).isFalse();
    deploy(seed("job:1", restart) + NEXT_WEB);
    rolledBack(seed("job:9", restart) + BAD_WEB);
    assertThat(runs).containsExactly("job:1", "job:2", "job:9");
  }

  @Test
  void theRetryRepeatsOnlyWhatHasFailed() {
    deploy(seed("job:1") + WEB);
    for (int i = 0; i < 3; i++) {
      rolledBack(seed("jobfail:1") + WEB);
    }
    assertThat(draft(seed("job:1") + WEB).changes().hasChanges()).isFalse();
    rolledBack(seed("job:2") + BAD_WEB);
    deploy(seed("job:2") + NEXT_WEB);
    assertThat(runs).containsExactly("job:1", "jobfail:1", "jobfail:1", "jobfail:1", "job:2");
  }

  @Test
  void awaitingASeedThatIsDeployedIsRefusedWithTheRemedy() {
    deploy(seed("job:1"));
    String awaiting =
        "web: {image: 'web:1', depends_on: {seed: {condition: service_completed_successfully}}}\n";
    assertThat(draft(seed("job:1") + awaiting).problems())
        .singleElement()
        .asString()
        .contains("mode change is not allowed", "awaits its completion; remove it first");
  }

  @Test
  void aCancelStopsTheNewRunAndStartsNone() {
    deploy(seed("job:1"));
    DeploymentId id = bench.start(draft(seed("web:1")));
    run(3);
    assertThat(running()).containsExactly("web:1");
    bench.cancel(id, true);
    assertThat(bench.end(id).state()).isEqualTo(DeploymentState.ROLLED_BACK);
    run(30);
    assertThat(running()).isEmpty();
    deploy(seed("web:1"));
    assertThat(running()).containsExactly("web:1");
    assertThat(runs).containsExactly("job:1", "web:1", "web:1");
  }

  @Test
  void neitherAnUndoNorItsUndoRunsIt() {
    deploy(seed("job:1"));
    DeploymentId undo = undo(deploy(seed("job:2")));
    assertThat(bench.service("seed").spec().image()).isEqualTo("job:1");
    undo(undo);
    assertThat(bench.service("seed").spec().image()).isEqualTo("job:2");
    assertThat(runs).containsExactly("job:1", "job:2");
  }

  @Test
  void anUndoKeepsAServerThatALaterChangeHasMade() {
    deploy(seed("job:1", "hostname: one"));
    DeploymentId second = deploy(seed("job:1", "hostname: two"));
    deploy(seed("web:1", "hostname: two"));
    undo(second);
    assertThat(running()).containsExactly("web:1");
  }

  @Test
  void aPrunedOneComesBackWithoutARun() {
    deploy(seed("job:1") + WEB);
    DeploymentId second = deploy(seed("job:2") + WEB);
    undo(deploy(WEB));
    assertThat(draft(seed("job:2") + WEB).changes().hasChanges()).isFalse();
    undo(second);
    assertThat(bench.service("seed").spec().image()).isEqualTo("job:1");
    deploy(seed("job:9") + WEB);
    assertThat(runs).containsExactly("job:1", "job:2", "job:9");
  }

  @Test
  void aPrunedJobComesBackWithoutARunAndRunsWithTheNextRelease() {
    String awaiting =
        "web: {image: 'web:%d', restart: always,"
            + " depends_on: {seed: {condition: service_completed_successfully}}}\n";
    deploy(seed("job:1") + awaiting.formatted(1));
    undo(deploy(NEXT_WEB));
    assertThat(bench.service("web").spec().image()).isEqualTo("web:1");
    assertThat(draft(seed("job:1") + awaiting.formatted(1)).changes().hasChanges()).isFalse();
    assertThat(runs).containsExactly("job:1");
    deploy(seed("job:1") + awaiting.formatted(3));
    assertThat(runs).containsExactly("job:1", "job:1");
  }

  @Test
  void aRollbackBringsAPrunedOneBackWithoutARun() {
    String port = "ports: [{target: 80, published: '8080'}]";
    deploy(seed("job:1", port));
    var pruned = bench.id("seed");
    rolledBack("web: {image: 'crash:1', " + port + "}");
    assertThat(bench.id("seed")).isNotEqualTo(pruned);
    assertThat(runs).containsExactly("job:1");
  }

  @Test
  void aChangeOfItsLabelsAloneDoesNotRunIt() {
    String one = "restart: 'no', deploy: {labels: {a: one}}";
    String two = "restart: 'no', deploy: {labels: {a: two}}";
    deploy(seed("job:1", one) + WEB);
    rolledBack(seed("job:1", two) + BAD_WEB);
    rolledBack(seed("job:2", one) + BAD_WEB);
    deploy(seed("job:1", two) + WEB);
    assertThat(runs).containsExactly("job:1", "job:2");
  }

  @Test
  void oneThatHadFailedIsLeftToTheNextDeployment() {
    bench.end(bench.start(bench.draft(LEAVES, "one", seed("jobfail:1"))));
    rolledBack(seed("job:1") + BAD_WEB);
    assertThat(runs).containsExactly("jobfail:1", "job:1");
    rolledBack(seed("jobfail:1"));
    assertThat(runs).containsExactly("jobfail:1", "job:1", "jobfail:1");
  }

  @Test
  void theWayBackPastAFailedUpdateDoesNotRunIt() {
    deploy(seed("job:1"));
    bench.end(bench.start(bench.draft(LEAVES, "one", seed("jobfail:1"))));
    rolledBack(seed("crash:1"));
    assertThat(bench.service("seed").spec().image()).isEqualTo("job:1");
    assertThat(runs).containsExactly("job:1", "jobfail:1", "crash:1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"web:2", "crash:1", "job:1"})
  void aServerThatNothingRestartsRunsAgain(String next) {
    deploy(seed("web:1", "restart: 'no'") + WEB);
    rolledBack(seed(next, "restart: 'no'") + BAD_WEB);
    assertThat(running()).containsExactly("web:1");
    undo(deploy(WEB));
    assertThat(running()).containsExactly("web:1");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void nothingThatHappensToTheSwarmRunsIt(boolean afterRollback) {
    deploy(seed("job:1") + WEB);
    if (afterRollback) {
      rolledBack(seed("job:2") + BAD_WEB);
    }
    List<String> before = List.copyOf(runs);
    for (NodeId node : tasks().map(Task::nodeId).distinct().toList()) {
      bench.availability(node, "drain");
      run(60);
      bench.availability(node, "active");
      SimulatedNode host =
          bench.swarm.nodes().stream().filter(it -> it.id().equals(node)).findAny().orElseThrow();
      host.powerOff();
      run(120);
      assertThat(draft(seed("job:1") + WEB).changes().hasChanges()).isFalse();
      host.powerOn();
      run(60);
    }
    bench.swarm.killLeader();
    run(60);
    assertThat(draft(seed("job:1") + WEB).changes().hasChanges()).isFalse();
    deploy(seed("job:1") + NEXT_WEB);
    rolledBack(seed("job:1") + BAD_WEB);
    assertThat(runs).isEqualTo(before);
  }

  private static String seed(String image) {
    return seed(image, "");
  }

  private static String seed(String image, String more) {
    return "seed: {image: '%s'%s}\n".formatted(image, more.isEmpty() ? "" : ", " + more);
  }

  private Draft draft(String services) {
    return bench.draft(COMPOSE, "one", services);
  }

  private DeploymentId deploy(String services) {
    DeploymentId id = bench.deploy(draft(services));
    run(30);
    return id;
  }

  private DeploymentId undo(DeploymentId id) {
    DeploymentId undo = bench.deploy(bench.undo(id));
    run(30);
    return undo;
  }

  private void rolledBack(String services) {
    assertThat(bench.end(bench.start(draft(services))).state())
        .isEqualTo(DeploymentState.ROLLED_BACK);
    run(30);
  }

  private void run(int seconds) {
    bench.swarm.run(Duration.ofSeconds(seconds));
  }

  private Stream<Task> tasks() {
    return bench.swarm.view().tasks().values().stream()
        .map(Versioned::value)
        .filter(task -> task.serviceName().equals("s_seed"));
  }

  private List<String> running() {
    return tasks().filter(Task::isRunning).map(task -> task.spec().image()).toList();
  }
}
