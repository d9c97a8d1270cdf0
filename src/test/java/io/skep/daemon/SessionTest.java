package io.skep.daemon;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.daemon.manager.SessionPeers.Manager;
import io.skep.daemon.manager.SessionPeers.Worker;
import io.skep.dispatcher.SessionServer;
import io.skep.entity.cluster.ClusterCommand.UpdateSwarm;
import io.skep.entity.node.NodeCommand;
import io.skep.entity.node.NodeState;
import io.skep.model.NodeId;
import io.skep.model.TaskId;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.swarm.SwarmSpec;
import io.skep.protocol.Frame;
import io.skep.state.Versioned;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** How agents find the leader, and which agents the managers accept. */
@Tag("integration")
final class SessionTest extends SessionBench {
  @Test
  void anAgentRegistersRunsItsTasksAndHearsItsRole() {
    Manager m1 = manager("m1");
    Worker w1 = readyWorkerOfNewLeader(m1);
    create("web");
    awaitRunning();
    assertThat(w1.heard).contains(led(1, m1, m1));
    await().until(() -> w1.roles.contains("worker"));
  }

  /**
   * The root CA may have changed, and the agent checks its certificate when it receives its role.
   */
  @Test
  void anAgentHearsItsRoleAgainWhenTheSwarmHasChanged() {
    Manager m1 = manager("m1");
    Worker w1 = readyWorkerOfNewLeader(m1);
    await().until(() -> w1.roles.equals(List.of("worker")));
    SwarmSpec spec = live.current().cluster().value().spec();
    commands.cluster(new UpdateSwarm(spec, 1, null, null, null, null), user());
    await().until(() -> w1.roles.equals(List.of("worker", "worker")));
  }

  /** Users may ask any node for problems of the swarm. */
  @Test
  void everyNodeHearsWhoseClockIsWrong() {
    Manager m1 = manager("m1");
    Worker w1 = readyWorkerOfNewLeader(m1);
    List<Frame.Clock> apart = List.of(new Frame.Clock(W1, "w1", 12));
    m1.gate.tell(new SessionServer.Clocks(new Frame.Clocks(apart)));
    await().until(() -> w1.clocks.equals(List.of(apart)));

    join(new NodeId("w2"));
    Worker later = worker("w2");
    later.know(led(0, null, m1));
    await().until(() -> later.clocks.equals(List.of(apart)));
  }

  @Test
  void aManagerThatDoesNotLeadSendsTheAgentToTheOneThatDoes() {
    Manager m1 = manager("m1");
    Manager m2 = manager("m2");
    m1.lead(1);
    m1.where(led(1, m1, m1, m2));
    m2.where(led(1, m1, m1, m2));
    Worker w1 = worker("w1");
    w1.know(led(0, null, m2));
    awaitState(W1, NodeState.READY);
  }

  @Test
  void anAgentWaitsWithAManagerUntilSomebodyLeads() {
    Manager m1 = manager("m1");
    Worker w1 = worker("w1");
    m1.where(led(0, null, m1));
    w1.know(led(0, null, m1));
    await().until(() -> !w1.heard.isEmpty());
    assertThat(node(W1).isDown()).isTrue();
    m1.lead(1);
    m1.where(led(1, m1, m1));
    awaitState(W1, NodeState.READY);
  }

  /** A manager that is isolated from the others never learns who leads. */
  @Test
  void anAgentDoesNotWaitForEverWithAManagerThatKnowsNoLeader() {
    Manager m1 = manager("m1");
    Manager m2 = manager("m2");
    m1.where(led(9, null, m1, m2));
    m2.lead(2);
    m2.where(led(2, m2, m1, m2));
    Worker w1 = worker("w1");
    w1.know(led(0, null, m1));
    awaitState(W1, NodeState.READY);
  }

  /** The last leader has restarted, and knows nothing until it has read its log. */
  @Test
  void anAgentDoesNotWaitForEverWithAFormerLeader() {
    Manager m1 = manager("m1");
    Manager m2 = manager("m2");
    m1.where(led(0, null));
    m2.lead(2);
    m2.where(led(2, m2, m1, m2));
    worker("w1").know(led(1, m1, m1, m2));
    awaitState(W1, NodeState.READY);
  }

  @Test
  void anAgentLeavesALeaderThatIsCutOffAndNeverLearnsOfItsSuccessor() {
    Manager m1 = manager("m1");
    Manager m2 = manager("m2");
    m1.lead(1);
    m1.where(led(1, m1, m1, m2));
    Worker w1 = worker("w1");
    w1.know(led(1, m1, m1, m2));
    awaitState(W1, NodeState.READY);
    m2.where(led(2, m2, m1, m2));
    m1.where(led(1, null, m1, m2));
    await().until(() -> w1.heard.contains(led(2, m2, m1, m2)));
  }

  @Test
  void anAgentFollowsTheLeadershipAndItsTasksRunOn() {
    Manager m1 = manager("m1");
    Manager m2 = manager("m2");
    Worker w1 = worker("w1");
    m1.lead(1);
    m1.where(led(1, m1, m1, m2));
    m2.where(led(1, m1, m1, m2));
    w1.know(led(0, null, m1, m2));
    awaitState(W1, NodeState.READY);
    create("web");
    TaskId task = awaitRunning();

    m1.close();
    m2.lead(2);
    m2.where(led(2, m2, m1, m2));
    await().until(() -> w1.heard.contains(led(2, m2, m1, m2)));
    create("web2");
    await()
        .until(
            () ->
                live.current().tasks().values().stream()
                        .filter(each -> each.value().state() == TaskState.RUNNING)
                        .count()
                    == 2);
    assertThat(live.current().task(task).map(Versioned::value).orElseThrow().state())
        .isEqualTo(TaskState.RUNNING);
    assertThat(w1.engine.containers()).hasSize(2);
  }

  @Test
  void whoClaimsToBeAnotherNodeIsNotHeard() {
    join(new NodeId("w2"));
    Manager m1 = manager("m1");
    m1.lead(1);
    m1.where(led(1, m1, m1));
    Worker liar = new Worker(pki.worker("w2"), W1, folder.resolve("liar"));
    started.add(liar);
    liar.know(led(0, null, m1));
    await().until(() -> liar.heard.stream().filter(each -> each.managers().isEmpty()).count() >= 2);
    assertThat(node(W1).isDown()).isTrue();
    assertThat(node(new NodeId("w2")).isDown()).isTrue();
  }

  @Test
  void aNewerSessionOfANodeEndsTheOlder() {
    Manager m1 = manager("m1");
    m1.lead(1);
    m1.where(led(1, m1, m1));
    Worker first = worker("w1");
    first.know(led(0, null, m1));
    awaitState(W1, NodeState.READY);
    first.close();
    started.remove(first);
    Worker second = worker("w1");
    second.know(led(0, null, m1));
    create("web");
    awaitRunning();
    assertThat(second.engine.containers()).hasSize(1);
  }

  @Test
  void aRemovedNodeLosesItsSession() {
    Manager m1 = manager("m1");
    Worker w1 = readyWorkerOfNewLeader(m1);
    commands.node(W1, new NodeCommand.RemoveNode(true), user());
    await().until(() -> w1.heard.stream().anyMatch(each -> each.managers().isEmpty()));
  }

  /** The old leader stays connected, as one does whose host is cut off from the managers. */
  @Test
  void anAgentOfALargeSwarmGoesOnInTheSessionThatItHadWithTheNextLeader() {
    IntStream.range(0, 120).forEach(i -> join(new NodeId("other" + i)));
    Manager m1 = manager("m1");
    Manager m2 = manager("m2");
    Manager m3 = manager("m3");
    m1.lead(1);
    List.of(m1, m2, m3).forEach(each -> each.where(led(1, m1, m1, m2, m3)));
    Worker w1 = worker("w1");
    w1.know(led(1, m1, m1, m2, m3));
    awaitState(W1, NodeState.READY);
    await().during(Duration.ofSeconds(3)).until(() -> m2.calls.get() > 0 && m3.calls.get() > 0);
    assertThat(w1.roles).containsExactly("worker");
    List<Integer> calls = List.of(m2.calls.get(), m3.calls.get());

    m3.where(led(2, m2, m1, m2, m3));
    await().until(() -> w1.heard.contains(led(2, m2, m1, m2, m3)));
    m1.close();
    m2.lead(2);
    m2.where(led(2, m2, m1, m2, m3));
    create("web");
    awaitRunning();

    assertThat(List.of(m2.calls.get(), m3.calls.get())).isEqualTo(calls);
    assertThat(w1.paces).containsExactly(new Frame.Pace(2));
  }

  @Test
  void anAgentOfASmallSwarmCallsNoOtherManager() {
    Manager m1 = manager("m1");
    Manager m2 = manager("m2");
    m1.lead(1);
    m1.where(led(1, m1, m1, m2));
    worker("w1").know(led(1, m1, m1, m2));
    awaitState(W1, NodeState.READY);
    await().during(Duration.ofSeconds(5)).until(() -> m2.calls.get() == 0);
  }
}
