package io.skep.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.audit.history.CauseReport;
import io.skep.audit.history.DisplayNames;
import io.skep.audit.history.WaitReport;
import io.skep.diagnosis.verdict.HealthVerdict;
import io.skep.entity.node.Node;
import io.skep.entity.node.NodeEvent;
import io.skep.entity.task.Task;
import io.skep.entity.task.TaskCommand;
import io.skep.entity.task.TaskOutcome;
import io.skep.model.NodeId;
import io.skep.model.TaskId;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.TaskStatus;
import io.skep.model.spec.node.NodeCondition;
import io.skep.state.Versioned;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A node that could start no tasks stayed ready, and swallowed its share of each deployment. */
final class SickNodeCasesTest {
  private static final Duration SOON = Duration.ofSeconds(45);

  private final VolumeBench bench = new VolumeBench(3, true);
  private final SimulatedSwarm swarm = bench.swarm;

  private List<SimulatedNode> join(int count) {
    List<SimulatedNode> hosts =
        IntStream.rangeClosed(1, count)
            .mapToObj(
                n -> swarm.join(Specs.node("active", Map.of()), Specs.description("n" + n, 4)))
            .toList();
    swarm.run(Duration.ofSeconds(5));
    return hosts;
  }

  private void deploy(ServiceSpec spec) {
    bench.deploy(spec);
    swarm.run(SOON);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void noOutageOfUpToTenSecondsReplacesATask(boolean withElection) {
    SimulatedNode host = join(2).getLast();
    deploy(web(4).build());
    List<Task> before = bench.running("web");

    for (int millis = 500; millis <= 10_000; millis += 500) {
      host.reachable(false);
      if (withElection) {
        swarm.killLeader();
      }
      swarm.run(Duration.ofMillis(millis));
      host.reachable(true);
      swarm.run(SOON);
      assertThat(bench.running("web")).as("after %d ms", millis).isEqualTo(before);
    }
  }

  private static Specs web(long replicas) {
    return Specs.replicated("web", replicas).image(Images.GOOD);
  }

  private List<String> nodesOf(String service) {
    DisplayNames names = new DisplayNames(swarm.view());
    return bench.running(service).stream().map(task -> names.node(task.nodeId())).sorted().toList();
  }

  private String why(String service) {
    return WaitReport.addTo(
            new CauseReport("", "", "", List.of()),
            swarm.view(),
            swarm.log().log().getFirst(),
            swarm.view().serviceNamed(service),
            swarm.time().instant())
        .reason();
  }

  private Node node(SimulatedNode host) {
    return swarm.view().node(host.id()).orElseThrow().value();
  }

  private SimulatedNode hostOf(String service, List<SimulatedNode> hosts) {
    return hosts.stream()
        .filter(host -> host.id().equals(bench.running(service).getFirst().nodeId()))
        .findFirst()
        .orElseThrow();
  }

  @ParameterizedTest
  @EnumSource(names = {"ENGINE_UNAVAILABLE", "DISK_FULL", "DISK_READ_ONLY"})
  void unstartedTasksRunElsewhereAndRunningOnesStay(NodeCondition.Type type) {
    SimulatedNode sick = join(2).getLast();
    deploy(Specs.replicated("old", 2).image(Images.GOOD).build());
    List<Task> before = bench.running("old");

    sick.sickWith(type);
    deploy(web(4).restart("none", Duration.ZERO, 0, Duration.ZERO).build());

    assertThat(nodesOf("web")).containsExactly("n1", "n1", "n1", "n1");
    assertThat(bench.running("old")).isEqualTo(before);
    assertThat(
            swarm.view().tasks().values().stream()
                .map(Versioned::value)
                .filter(task -> task.outcome() == TaskOutcome.WITHDRAWN))
        .hasSize(2)
        .allSatisfy(task -> assertThat(task.status().err()).endsWith(" on n2: simulated"));
    assertThat(HealthVerdict.ofNode(node(sick), 1).state()).isEqualTo(HealthVerdict.State.FAILING);

    sick.sickWith(null);
    swarm.run(SOON);
    deploy(web(5).restart("none", Duration.ZERO, 0, Duration.ZERO).build());
    assertThat(node(sick).conditions()).isEmpty();
    assertThat(nodesOf("web")).contains("n2");
  }

  @Test
  void anUpdateIsNotPausedByTheTasksThatASickNodeLoses() {
    List<SimulatedNode> hosts = join(3);
    deploy(web(3).build());

    hosts.getLast().sickWith(NodeCondition.Type.DISK_FULL);
    deploy(web(3).forced().build());
    swarm.run(SOON);

    assertThat(bench.service("web").updateStatus().state()).isEqualTo("completed");
    assertThat(bench.running("web")).hasSize(3).allMatch(task -> task.revision() == 2);
  }

  /** The last free bytes lasted until a migration was starting, and its deployment then hung. */
  @Test
  void aStartingJobLeavesOnlyIfItsNodeSaysThatItHasNotStartedIt() {
    List<SimulatedNode> hosts = join(2);
    hosts.forEach(host -> host.sickWith(NodeCondition.Type.ENGINE_UNAVAILABLE));
    bench.deploy(Specs.job("migrate", 1, 1).image(Images.GOOD_JOB).build());
    swarm.run(Duration.ofSeconds(2));
    TaskId id = swarm.view().tasks().keySet().iterator().next();
    NodeId node = swarm.view().tasks().get(id).value().nodeId();
    hosts.stream().filter(host -> !host.id().equals(node)).forEach(host -> host.sickWith(null));

    reportStarting(id, node, null);
    assertThat(swarm.view().tasks().get(id).value().state()).isEqualTo(TaskState.STARTING);

    reportStarting(id, node, TaskStatus.AWAITS_DISK + "No space left on device");
    assertThat(swarm.view().tasks().values())
        .extracting(task -> task.value().state())
        .containsExactlyInAnyOrder(TaskState.REJECTED, TaskState.COMPLETE);
  }

  private void reportStarting(TaskId task, NodeId node, String error) {
    TaskStatus status =
        new TaskStatus(swarm.time().instant(), TaskState.STARTING, "starting", error, null, null);
    swarm.log().task(task, new TaskCommand.ReportTaskStatus(node, status), swarm.user());
    swarm.run(SOON);
  }

  @Test
  void aTaskThatOnlyASickNodeMayRunNamesTheCondition() {
    join(2).getLast().sickWith(NodeCondition.Type.DISK_FULL);
    deploy(web(1).constraints("node.hostname==n2").build());

    assertThat(bench.wanted("web").getFirst().status().err()).contains("disk full on n2");
  }

  @Test
  void aDatabaseRunsOnThroughAnUpdateAndStaysWithItsData() {
    List<SimulatedNode> hosts = join(2);
    Specs db = Specs.replicated("db", 1).image(Images.GOOD);
    deploy(db.mounting(Specs.volume("data")));
    SimulatedNode home = hostOf("db", hosts);
    Task old = bench.running("db").getFirst();

    home.sickWith(NodeCondition.Type.DISK_FULL);
    swarm.run(SOON);
    deploy(db.forced().mounting(Specs.volume("data")));
    swarm.run(Duration.ofMinutes(20));
    assertThat(bench.running("db")).containsExactly(old);
    assertThat(why("db"))
        .contains(
            "has not started", "(disk full), which has volume data; the previous task runs on");

    home.crashOne();
    swarm.run(Duration.ofMinutes(20));
    assertThat(bench.wanted("db"))
        .singleElement()
        .satisfies(
            task -> assertThat(task.status().err()).contains("(disk full), which has volume data"));

    home.powerOff(); // The operator restarts it.
    swarm.run(Duration.ofMinutes(2));
    home.sickWith(null);
    home.powerOn();
    swarm.run(SOON);
    assertThat(hostOf("db", hosts)).isSameAs(home);
  }

  @Test
  void anUpdateOfADatabaseGoesOnWhenItsNodeIsWell() {
    List<SimulatedNode> hosts = join(2);
    Specs db = Specs.replicated("db", 1).image(Images.GOOD);
    deploy(db.mounting(Specs.volume("data")));
    SimulatedNode home = hostOf("db", hosts);
    home.sickWith(NodeCondition.Type.DISK_FULL);
    swarm.run(SOON);
    deploy(db.forced().mounting(Specs.volume("data")));

    home.sickWith(null);
    swarm.run(SOON);

    assertThat(bench.running("db")).singleElement().matches(task -> task.revision() == 2);
    assertThat(hostOf("db", hosts)).isSameAs(home);
  }

  @Test
  void aGlobalServiceKeepsItsTaskOnASickNodeAndUpdatesItLater() {
    SimulatedNode sick = join(3).getLast();
    Specs agent = Specs.global("agent").image(Images.GOOD);
    deploy(agent.build());
    sick.sickWith(NodeCondition.Type.DISK_FULL);
    swarm.run(SOON);

    deploy(agent.forced().build());
    assertThat(bench.service("agent").updateStatus().state()).isEqualTo("completed");
    assertThat(bench.running("agent"))
        .extracting(Task::revision)
        .containsExactlyInAnyOrder(1L, 2L, 2L);
    assertThat(why("agent")).contains("the task on n3 (disk full) is updated when");

    sick.sickWith(null);
    swarm.run(SOON);
    assertThat(bench.running("agent")).extracting(Task::revision).containsExactly(2L, 2L, 2L);
  }

  @Test
  void aConditionOfMostNodesSendsTasksToTheOthersFirstAndThenToAll() {
    List<SimulatedNode> hosts = join(3);
    hosts.subList(1, 3).forEach(host -> host.sickWith(NodeCondition.Type.ADDRESS_CHANGED));
    swarm.run(SOON);

    deploy(web(2).build());
    deploy(Specs.replicated("big", 3).image(Images.GOOD).reserving(3_000_000_000L, 0).build());

    assertThat(nodesOf("web")).containsExactly("n1", "n1");
    assertThat(nodesOf("big")).containsExactly("n1", "n2", "n3");
  }

  @Test
  void tasksDoNotCircleBetweenNodesThatAreAllSick() {
    join(2).forEach(host -> host.sickWith(NodeCondition.Type.DISK_FULL));
    deploy(web(2).build());
    long events = swarm.view().index();

    swarm.run(Duration.ofMinutes(10));

    assertThat(swarm.view().index()).isEqualTo(events);
    assertThat(bench.wanted("web")).hasSize(2).allMatch(task -> task.state() == TaskState.ASSIGNED);
  }

  @Test
  void aNewLeaderKeepsAConditionWithoutAnotherEvent() {
    SimulatedNode sick = join(2).getLast();
    sick.sickWith(NodeCondition.Type.DISK_FULL);
    swarm.run(SOON);

    swarm.killLeader();
    swarm.run(SOON);

    assertThat(node(sick).condition(NodeCondition.Type.DISK_FULL)).isPresent();
    assertThat(swarm.log().log())
        .filteredOn(event -> event.recorded().event() instanceof NodeEvent.NodeConditionsChanged)
        .hasSize(1);
  }
}
