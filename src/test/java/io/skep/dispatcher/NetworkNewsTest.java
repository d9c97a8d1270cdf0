package io.skep.dispatcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.api.json.DockerMapper;
import io.skep.entity.node.NodeCommand.JoinNode;
import io.skep.entity.node.NodeCommand.SetNodeStatus;
import io.skep.entity.node.NodeState;
import io.skep.entity.node.NodeStatus;
import io.skep.entity.service.ServiceCommand.CreateService;
import io.skep.entity.task.TaskCommand.AssignTask;
import io.skep.entity.task.TaskCommand.CreateTask;
import io.skep.entity.task.TaskCommand.ReportTaskStatus;
import io.skep.entity.task.TaskCommand.SetDesiredState;
import io.skep.entity.task.TaskEvent.TaskCreated;
import io.skep.model.NetworkId;
import io.skep.model.NodeId;
import io.skep.model.Sealed;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.address.AllocatedAddress;
import io.skep.model.spec.ContainerStatus;
import io.skep.model.spec.TaskSpec;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.TaskStatus;
import io.skep.model.spec.node.NodeDescription;
import io.skep.protocol.AgentMessage;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.state.World;
import io.skep.testdata.Life;
import io.skep.testdata.Specs;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What nodes learn about tasks and each other, and when they may stop a task. */
final class NetworkNewsTest {
  private final World world = new World();

  @BeforeEach
  void threeNodesAndAService() {
    for (String node : List.of("n1", "n2", "n3")) {
      NodeDescription host = new NodeDescription("host-" + node, null, null, null, null);
      world.node(
          node,
          new JoinNode(
              Specs.node("active"),
              host,
              new NodeStatus(NodeState.READY, null, "192.0.2.1"),
              null));
    }
    world.service("s1", new CreateService(Specs.service("mq", 2)));
  }

  private void task(int slot, String hostname, TaskState state) {
    TaskSpec spec =
        DockerMapper.read(
            DockerMapper.tree(Map.of("ContainerSpec", Map.of("Hostname", hostname))),
            TaskSpec.class);
    String id = "t" + slot;
    NodeId node = new NodeId("n" + slot);
    var address = new AllocatedAddress(new NetworkId("back"), "10.0.1." + slot + "/24");
    world.task(
        id,
        new CreateTask(
            new TaskCreated(
                new ServiceId("s1"),
                "mq",
                Map.of(),
                slot,
                null,
                1,
                spec,
                null,
                state,
                null,
                null)));
    world.task(
        id,
        new AssignTask(
            node, status(TaskState.ASSIGNED), null, null, List.of(address), List.of(), List.of()));
    world.task(id, new ReportTaskStatus(node, status(state)));
  }

  private static TaskStatus status(TaskState state) {
    return new TaskStatus(
        Life.START,
        state,
        "test",
        null,
        new ContainerStatus("0123456789abcdef", state.isAfter(TaskState.READY) ? 1 : 0, 0),
        null);
  }

  private void silence(String node) {
    world.node(
        node, new SetNodeStatus(new NodeStatus(NodeState.UNKNOWN, NodeStatus.SILENT, "192.0.2.1")));
  }

  private List<LoggedEvent> since(SwarmView before) {
    return world.log().stream().filter(event -> event.index() > before.index()).toList();
  }

  @ParameterizedTest
  @CsvSource({
    "'', RUNNING, 0123456789ab",
    "{{.Service.Name}}-{{.Task.Slot}}, RUNNING, mq-1 0123456789ab",
    "{{.Node.Hostname}}.test, RUNNING, host-n1.test 0123456789ab",
    "{{.Wrong}}, RUNNING, 0123456789ab",
    "successor, READY, ''",
  })
  void aTaskHasItsHostNameAndShortId(String hostname, TaskState state, String names) {
    task(1, hostname, state);
    assertThat(String.join(" ", NetworkFeed.fullState(world.view()).tasks().getFirst().aliases()))
        .isEqualTo(names);
  }

  @Test
  void nodesLearnThatAnotherIsSilent() {
    SwarmView before = world.view();
    silence("n3");
    assertThat(NetworkFeed.changes(before, world.view(), since(before)).nodes())
        .singleElement()
        .matches(node -> node.silent() && !node.down());
  }

  /** Stops the task of n1 while n3 confirms nothing; returns whether n1 is told at once. */
  private boolean stopsAtOnce() {
    AgentSessions sessions =
        new AgentSessions(
            1, new AssignmentBuilder(Sealed::base64), FailureDetectorSettings.defaults());
    TestInbox<AgentMessage> agents = TestInbox.create();
    SwarmView before = world.view();
    sessions.open(new NodeId("n1"), agents.getRef(), before, List.of());
    sessions.open(new NodeId("n2"), agents.getRef(), before, List.of());
    agents.getAllReceived();
    world.task("t1", new SetDesiredState(TaskState.SHUTDOWN));
    sessions.applyChanges(before, world.view(), since(before), Life.START);
    sessions.sendDelayedStops(world.view(), Life.START);
    return agents.getAllReceived().stream().anyMatch(AgentMessage.Assignments.class::isInstance);
  }

  @Test
  void aTaskWaitsUntilAllNodesSendConnectionsToAnother() {
    task(1, "", TaskState.RUNNING);
    task(2, "", TaskState.RUNNING);
    assertThat(stopsAtOnce()).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"0, 3000", "2500, 3000", "7000, 7000"})
  void aNodeIsWaitedForAsLongAsItMayBeSilent(long silent, long waited) {
    task(1, "", TaskState.RUNNING);
    task(2, "", TaskState.RUNNING);
    DrainingTasks draining = new DrainingTasks(Duration.ofMillis(silent));
    draining.add(new TaskId("t1"), 1, List.of(new NodeId("n3")), Life.START);
    Instant end = Life.START.plusMillis(waited);
    assertThat(draining.release(world.view(), (_, _) -> false, end.minusMillis(1))).isEmpty();
    assertThat(draining.release(world.view(), (_, _) -> false, end)).hasSize(1);
  }

  @Test
  void aTaskDoesNotWaitForASilentNode() {
    task(1, "", TaskState.RUNNING);
    task(2, "", TaskState.RUNNING);
    silence("n3");
    assertThat(stopsAtOnce()).isTrue();
  }

  @Test
  void theLastTaskWaitsForNoNode() {
    task(1, "", TaskState.RUNNING);
    task(2, "", TaskState.READY);
    assertThat(stopsAtOnce()).isTrue();
  }
}
