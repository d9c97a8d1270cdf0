package io.skep.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.diagnosis.verdict.HealthVerdict;
import io.skep.diagnosis.verdict.HealthVerdict.State;
import io.skep.diagnosis.verdict.JobRun;
import io.skep.diagnosis.verdict.ServiceHealth;
import io.skep.entity.node.Node;
import io.skep.entity.service.ServiceCommand;
import io.skep.entity.task.Task;
import io.skep.entity.task.TaskCommand;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.UpdateConfig;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.state.TaskWaits;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The verdicts of services, held against what the simulated engines really do. */
@Tag("integration")
final class VerdictTest {
  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final ServiceId ID = new ServiceId("web");

  private final SimulatedSwarm swarm = new SimulatedSwarm(new Random(1), 0);

  private SimulatedNode join(String name, Map<String, String> labels) {
    return swarm.join(Specs.node("active", labels), Specs.description(name, 2));
  }

  private void create(ServiceSpec spec, int seconds) {
    swarm.log().service(ID, new ServiceCommand.CreateService(spec), swarm.user());
    run(seconds);
  }

  private void update(Specs specs, int seconds) {
    long revision = swarm.view().service(ID).orElseThrow().value().revision();
    swarm
        .log()
        .service(ID, new ServiceCommand.UpdateService(specs.build(), revision), swarm.user());
    run(seconds);
  }

  private void run(int seconds) {
    swarm.run(Duration.ofSeconds(seconds));
  }

  private ServiceHealth health() {
    return ServiceHealth.of(swarm.view(), ID, swarm.clock().instant());
  }

  private String verdict() {
    HealthVerdict verdict = health().verdict();
    return verdict.state() + " " + verdict.code() + ": " + verdict.reason();
  }

  private void isAlways(String start, int seconds) {
    for (int i = 0; i < seconds; i++) {
      assertThat(verdict()).startsWith(start);
      run(1);
    }
  }

  private static Specs web(String image) {
    return Specs.replicated("web", 1).image(image).restart("any", SECOND, 0, Duration.ZERO);
  }

  /** The page showed a service that crashed every 12 s as green in 13 of 20 looks. */
  @ParameterizedTest
  @CsvSource({"12", "400"})
  void aCrashLoopFailsAtEachInstantUntilATaskStaysUp(int period) {
    SimulatedNode node = join("n1", Map.of());
    create(web("web:1").build(), period);
    assertThat(verdict()).startsWith("healthy");
    for (int crash = 1; crash <= 4; crash++) {
      node.crashOne();
      run(3);
      isAlways(crash == 1 ? "degraded restarting" : "failing crash-loop: web.1 has ended", period);
      swarm.killLeader();
    }
    assertThat(verdict()).endsWith("4 times in a row, last: task: non-zero exit (1)");
    Instant until = health().validUntil();
    assertThat(ServiceHealth.of(swarm.view(), ID, until.minusMillis(1)).verdict().needsAttention())
        .isTrue();
    assertThat(ServiceHealth.of(swarm.view(), ID, until).verdict().state())
        .isEqualTo(State.HEALTHY);
  }

  @ParameterizedTest
  @CsvSource({
    "crash:2, crash-loop",
    "ends:1, crash-loop",
    "sick:1, crash-loop",
    "missing:1, cannot-start"
  })
  void aLoopOutlastsAScalingAndEndsWithAGoodRevision(String image, String code) {
    join("n1", Map.of());
    create(web(image).build(), 30);
    isAlways("failing " + code, 20);
    update(web(image).replicas(2), 0);
    for (int i = 0; i < 20; i++) {
      assertThat(health().verdict().needsAttention()).as(verdict()).isTrue();
      run(1);
    }
    update(web("web:1"), 30);
    assertThat(verdict()).isEqualTo("healthy running: 1 of 1 task runs");
  }

  private List<String> waits() {
    SwarmView view = swarm.view();
    return view.tasks().values().stream()
        .flatMap(
            task -> TaskWaits.overdueReason(view, task.value(), swarm.clock().instant()).stream())
        .toList();
  }

  @Test
  void aTaskNamesItsRestartDelayWithoutAnEvent() {
    SimulatedNode node = join("n1", Map.of());
    create(web("web:1").restart("any", Duration.ofHours(1), 0, Duration.ZERO).build(), 30);
    node.crashOne();
    run(10);
    assertThat(waits()).isEmpty();
    long index = swarm.view().index();
    run(20);
    assertThat(waits())
        .singleElement()
        .asString()
        .startsWith("waiting for the restart delay, until");
    assertThat(swarm.view().index()).isEqualTo(index);
  }

  @Test
  void aTaskNamesTheNodeThatCannotStopIt() {
    SimulatedNode node = join("n1", Map.of());
    create(web("web:1").build(), 30);
    node.reachable(false);
    run(120);
    assertThat(waits()).contains("waiting for node n1 to stop the task, but it is down");
    node.reachable(true);
    run(60);
    assertThat(waits()).isEmpty();
  }

  /** With a history limit of 0 or 1, the reaper removes each task as soon as it is replaced. */
  @Test
  void aLoopThatBeganBeforeARepeatedSpecDoesNotClaimToBeShorter() {
    join("n1", Map.of());
    create(web("crash:2").build(), 120);
    assertThat(verdict()).containsPattern("has ended \\d\\d times");
    update(web("crash:2"), 20);
    assertThat(verdict()).startsWith("failing crash-loop").contains("has ended at least");
  }

  @Test
  void aLoopIsSeenWithoutEndedTasks() {
    join("n1", Map.of());
    create(web("crash:2").build(), 20);
    for (int i = 0; i < 30; i++) {
      for (TaskId id : swarm.view().tasksOf(ID)) {
        if (swarm.view().task(id).orElseThrow().value().desired() == TaskState.SHUTDOWN) {
          swarm.log().task(id, new TaskCommand.RemoveTask(), swarm.user());
        }
      }
      assertThat(swarm.view().tasksOf(ID)).hasSize(1);
      isAlways("failing crash-loop", 1);
    }
  }

  @Test
  void oneLateFailureAndLostNodesAreNoLoop() {
    List<SimulatedNode> nodes =
        List.of(join("n1", Map.of()), join("n2", Map.of()), join("n3", Map.of()));
    create(web("web:1").build(), 700);
    nodes.forEach(SimulatedNode::crashOne);
    run(70);
    assertThat(verdict()).startsWith("healthy");
    for (int lost = 0; lost < 2; lost++) {
      nodes.stream().filter(node -> !node.running().isEmpty()).findFirst().orElseThrow().powerOff();
      run(50);
      assertThat(verdict()).startsWith("healthy");
    }
    assertThat(swarm.view().nodes().values())
        .extracting(node -> HealthVerdict.ofNode(node.value(), 0).code())
        .containsExactlyInAnyOrder("down", "down", "ready");
  }

  @Test
  void aDrainedNodeIsIdleOnlyWithoutTasks() {
    SimulatedNode joined = swarm.join(Specs.node("drain", Map.of()), Specs.description("n1", 8));
    run(5);
    Node node = swarm.view().node(joined.id()).orElseThrow().value();
    assertThat(HealthVerdict.ofNode(node, 1).code()).isEqualTo("draining");
    assertThat(HealthVerdict.ofNode(node, 0).state()).isEqualTo(State.IDLE);
  }

  @Test
  void theConstraintThatFailsIsNamed() {
    join("n1", Map.of("disk", "ssd"));
    join("n2", Map.of("zone", "a"));
    create(web("web:1").constraints("node.labels.disk==ssd", "node.labels.gpu==yes").build(), 5);
    assertThat(verdict())
        .isEqualTo(
            "failing unplaceable: web.1 has no node: no node meets the constraint node.labels.gpu==yes");
    update(web("web:1").constraints("node.labels.disk==ssd", "node.labels.zone==a"), 5);
    assertThat(verdict()).contains("meets all of node.labels.disk==ssd and node.labels.zone==a");
    update(web("web:1").reserving(9_000_000_000L, 0), 5);
    assertThat(verdict()).contains("failing unplaceable", "insufficient resources on 2 nodes");
    update(web("web:1").replicas(0), 5);
    assertThat(verdict()).startsWith("idle scaled-to-zero");
  }

  @Test
  void aGlobalServiceWithoutANodeFails() {
    join("n1", Map.of());
    create(Specs.global("web").image("web:1").constraints("node.labels.gpu==yes").build(), 5);
    assertThat(verdict())
        .isEqualTo("failing no-node: no node meets the constraint node.labels.gpu==yes");
    join("n2", Map.of("gpu", "yes"));
    run(10);
    assertThat(verdict()).isEqualTo("healthy running: 1 of 1 task runs");
  }

  @ParameterizedTest
  @CsvSource({
    "crash:1, any, 2, failing gave-up",
    "crash:1, none, 0, failing gave-up",
    "ends:1, any, 1, failing gave-up",
    "ends:1, on-failure, 0, idle completed"
  })
  void aSlotThatIsNotRestartedSaysSo(String image, String condition, int attempts, String is) {
    join("n1", Map.of());
    create(web(image).restart(condition, SECOND, attempts, Duration.ZERO).build(), 30);
    assertThat(verdict()).startsWith(is);
  }

  @ParameterizedTest
  @CsvSource({"pause, degraded, the update is paused", "rollback, degraded rolled-back, 2 of 2"})
  void aFailedUpdateIsDegraded(String action, String is, String words) {
    join("n1", Map.of());
    Specs specs =
        web("web:1").replicas(2).update(new UpdateConfig(1, 0, action, 5_000_000_000L, 0, null));
    create(specs.build(), 10);
    update(specs.image("broken:1"), 40);
    assertThat(verdict()).startsWith(is).contains(words);
  }

  @ParameterizedTest
  @CsvSource({
    "job:2, idle job-completed, completed, 0",
    "jobfail:1, failing job-failed, failed, 4"
  })
  void aJobRunsAndEnds(String image, String is, String state, int failed) {
    join("n1", Map.of());
    create(
        Specs.job("web", 1, 2).image(image).restart("on-failure", SECOND, 1, Duration.ZERO).build(),
        1);
    assertThat(verdict()).startsWith("changing job-running");
    run(40);
    assertThat(verdict()).startsWith(is);
    assertThat(JobRun.of(swarm.view(), ID, swarm.clock().instant()))
        .extracting(JobRun::state, JobRun::failed, JobRun::wanted)
        .containsExactly(state, (long) failed, 2L);
  }

  /**
   * After each event of a random story: the rule has an answer, which holds until it says; an image
   * that never stays up is not healthy once it has failed in its slot; a good one is no loop.
   */
  @Test
  void noRandomStoryHasAHealthyLoop() {
    int loops = 0;
    for (int seed = 0; seed < 8; seed++) {
      SwarmView view = SwarmView.empty();
      Set<String> failed = new HashSet<>();
      for (LoggedEvent event : story(seed)) {
        view = view.apply(event);
        view.task(new TaskId(event.id()))
            .filter(
                task ->
                    task.value().countsAsAttempt()
                        && Images.BAD.contains(task.value().spec().image()))
            .filter(
                task ->
                    task.value().state() != TaskState.SHUTDOWN && task.value().runningAt() != null)
            .ifPresent(task -> failed.add(event.id()));
        for (ServiceId id : view.services().keySet()) {
          loops += check(view, id, event.recorded().meta().time(), failed, seed);
        }
      }
    }
    assertThat(loops).isPositive();
  }

  /** Returns the log of good and bad services that are scaled while hosts and leaders fail. */
  private static List<LoggedEvent> story(int seed) {
    SimulatedSwarm swarm = new SimulatedSwarm(new Random(seed), 0);
    Chance chance = swarm.chance();
    Hosts hosts = new Hosts(swarm);
    IntStream.range(0, 3).forEach(_ -> hosts.join());
    List<Specs> services =
        List.of(
            Specs.replicated("good", 2).image(chance.oneOf(Images.SERVICES)),
            Specs.replicated("bad", 2).image(chance.any("crash:2", "ends:1")),
            Specs.global("everywhere").image(chance.oneOf(Images.BAD)));
    for (Specs each : services) {
      swarm
          .log()
          .service(
              new ServiceId(each.name()),
              new ServiceCommand.CreateService(each.build()),
              swarm.user());
    }
    for (int act = 0; act < 12; act++) {
      hosts.fail(chance.any(0, 3, 4, 6, 7, 8, 9));
      Specs scaled = services.get(chance.below(2)).replicas(1 + chance.below(3));
      ServiceId id = new ServiceId(scaled.name());
      long revision = swarm.view().service(id).orElseThrow().value().revision();
      swarm
          .log()
          .service(id, new ServiceCommand.UpdateService(scaled.build(), revision), swarm.user());
      swarm.run(chance.millis(20_000));
    }
    return swarm.log().log();
  }

  private static int check(
      SwarmView view, ServiceId id, Instant now, Set<String> failed, int seed) {
    ServiceHealth health = ServiceHealth.of(view, id, now);
    Instant later =
        Collections.min(List.of(health.validUntil().minusNanos(1), now.plusSeconds(9999)));
    assertThat(ServiceHealth.of(view, id, later).verdict())
        .as("seed %d", seed)
        .isEqualTo(health.verdict());
    List<Task> running =
        view.tasksOf(id).stream()
            .map(task -> view.task(task).orElseThrow().value())
            .filter(task -> task.isRunnable() && task.state() == TaskState.RUNNING)
            .toList();
    boolean loops =
        running.stream()
            .filter(task -> task.replaces() != null && failed.contains(task.replaces().value()))
            .anyMatch(
                task ->
                    view.task(task.replaces())
                        .filter(old -> old.value().spec().equals(task.spec()))
                        .isPresent());
    if (id.value().equals("good")) {
      assertThat(health.verdict().code()).as("seed %d", seed).isNotIn("crash-loop", "gave-up");
    }
    if (health.verdict().state() == State.HEALTHY) {
      assertThat(loops).as("seed %d: a loop at event %d", seed, view.index()).isFalse();
      assertThat(running.size() + health.completed())
          .as("seed %d", seed)
          .isGreaterThanOrEqualTo(health.desired());
    }
    return loops ? 1 : 0;
  }
}
