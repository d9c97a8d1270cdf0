package io.skep.agent;

import static io.skep.model.spec.TaskState.RUNNING;
import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.agent.engine.ContainerView.Phase;
import io.skep.agent.host.TestDispatcher;
import io.skep.agent.memory.Call.Operation;
import io.skep.agent.memory.Fault;
import io.skep.agent.store.TaskStore;
import io.skep.protocol.AgentMessage;
import io.skep.protocol.AssignedTask;
import io.skep.protocol.DispatcherMessage;
import io.skep.protocol.LogPosition;
import io.skep.protocol.NetworkUpdate;
import io.skep.testbed.Ran;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.apache.pekko.Done;
import org.apache.pekko.actor.testkit.typed.javadsl.FishingOutcomes;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.junit.jupiter.api.Test;

/** Which managers an agent obeys, what it reports to them, and how it leaves. */
final class AgentOrdersTest extends AgentBench {
  @Test
  void aDroppedTaskLeavesNothing() {
    try (TestDispatcher testDispatcher = dispatcher().open(task)) {
      testDispatcher.until(task, RUNNING);
      testDispatcher.drop(task.id());
      await().until(() -> engine.containers().isEmpty());
      await().until(() -> new TaskStore(folder).readAll().tasks().isEmpty());
    }
  }

  /**
   * A late message of a deposed leader must not make the agent return to it: the agent would wait
   * for ever, since its link has moved on to the new leader (seed 319833 of the simulation).
   */
  @Test
  void aDispatcherThatAnAgentHasLeftDoesNotWinItBack() {
    TestProbe<DispatcherMessage> left = kit.createTestProbe();
    TestProbe<DispatcherMessage> now = kit.createTestProbe();
    try (TestDispatcher testDispatcher = dispatcher()) {
      testDispatcher.agent().tell(new AgentMessage.DispatcherChanged(left.getRef()));
      left.expectMessageClass(DispatcherMessage.Register.class, Duration.ofSeconds(10));
      testDispatcher.agent().tell(new AgentMessage.DispatcherChanged(now.getRef()));
      testDispatcher.agent().tell(new AgentMessage.RegisterAgain(left.getRef()));
      testDispatcher.agent().tell(new AgentMessage.Assignments(1, 1, true, List.of(), List.of()));
      now.fishForMessage(
          Duration.ofSeconds(10),
          message ->
              message instanceof DispatcherMessage.Heartbeat
                  ? FishingOutcomes.complete()
                  : FishingOutcomes.continueAndIgnore());
    }
  }

  @Test
  void reportsAreRepeatedUntilTheyAreStored() {
    TestProbe<DispatcherMessage> dispatcher = kit.createTestProbe();
    try (TestDispatcher testDispatcher = dispatcher()) {
      testDispatcher.agent().tell(new AgentMessage.DispatcherChanged(dispatcher.getRef()));
      dispatcher.expectMessageClass(DispatcherMessage.Register.class, Duration.ofSeconds(10));
      testDispatcher
          .agent()
          .tell(new AgentMessage.Assignments(1, 1, true, List.of(task), List.of()));
      DispatcherMessage.Reports first = nextReports(dispatcher);
      DispatcherMessage.Reports again = nextReports(dispatcher);
      assertThat(again.batch()).isEqualTo(first.batch());
      assertThat(again.reports()).isEqualTo(first.reports());
      assertThat(first.reports().getFirst().causeIndex()).isEqualTo(7);
      testDispatcher.agent().tell(new AgentMessage.ReportsStored(first.batch()));
      testDispatcher
          .agent()
          .tell(new AgentMessage.Assignments(1, 2, false, List.of(Tasks.of("t2")), List.of()));
      DispatcherMessage.Reports next = nextReports(dispatcher);
      assertThat(next.batch()).isGreaterThan(first.batch());
    }
  }

  private static DispatcherMessage.Reports nextReports(TestProbe<DispatcherMessage> dispatcher) {
    DispatcherMessage message = dispatcher.receiveMessage(Duration.ofSeconds(10));
    while (!(message instanceof DispatcherMessage.Reports)) {
      message = dispatcher.receiveMessage(Duration.ofSeconds(10));
    }
    return (DispatcherMessage.Reports) message;
  }

  /** The agent must still ignore a deposed leader after a restart of the node. */
  @Test
  void aTermIsNotForgottenOverARestart() {
    AssignedTask other = Tasks.of("t2");
    try (TestDispatcher testDispatcher = dispatcher().term(7).open(task)) {
      testDispatcher.until(task, RUNNING);
    }
    try (TestDispatcher deposed = dispatcher().term(6).open(other)) {
      deposed.await(DispatcherMessage.Register.class);
      assertThat(heard(Operation.CREATE, other)).isZero();
      deposed.term(7).open(task, other).until(other, RUNNING);
      assertThat(engine.containers()).hasSize(2);
    }
  }

  /** They took the newer containers out of the routing mesh, although these were left running. */
  @Test
  void theNetworksOfALeaderThatIsNotObeyedAreNotApplied() {
    try (TestDispatcher manager = dispatcher()) {
      assertThat(appliedAfterSession(manager, 7, 20, 1)).isEqualTo(1);
      assertThat(appliedAfterSession(manager, 6, 30, 2)).as("deposed").isZero();
      assertThat(appliedAfterSession(manager, 8, 20, 3)).isEqualTo(3);
      assertThat(appliedAfterSession(manager, 9, 10, 4)).as("put back").isZero();
    }
  }

  /** A named pipe in the place of the new file holds up the write, as a slow disk does. */
  @Test
  void aTermCountsWhileItIsStillBeingWritten() throws IOException {
    Path pipe = folder.resolve("term.new");
    try (TestDispatcher manager = dispatcher()) {
      assertThat(appliedAfterSession(manager, 0, 10, 1)).isEqualTo(1);
      Ran.of(List.of("mkfifo", pipe.toString())).orThrow();
      assertThat(appliedAfterSession(manager, 7, 20, 2)).isEqualTo(2);
      long ofDeposedLeader = appliedAfterSession(manager, 6, 30, 3);
      try (InputStream written = Files.newInputStream(pipe)) {
        assertThat(written.read()).isEqualTo('7');
      }
      assertThat(ofDeposedLeader).isZero();
    }
  }

  /** Returns the version of the networks that the agent confirms; 0 for none. */
  private static long appliedAfterSession(
      TestDispatcher manager, long term, long events, long version) {
    TestProbe<DispatcherMessage> leader = kit.createTestProbe();
    var update =
        new NetworkUpdate(
            version, true, false, 4789, List.of(), List.of(), List.of(), List.of(), List.of());
    manager.agent().tell(new AgentMessage.DispatcherChanged(leader.getRef()));
    manager.agent().tell(new AgentMessage.Networks(update));
    manager
        .agent()
        .tell(
            new AgentMessage.Assignments(
                term, 1, true, List.of(), List.of(), new LogPosition("", events, events)));
    DispatcherMessage last =
        leader
            .fishForMessage(
                Duration.ofSeconds(30),
                message ->
                    switch (message) {
                      case DispatcherMessage.NetworksApplied it when it.version() == version ->
                          FishingOutcomes.complete();
                      case DispatcherMessage.Unhealthy _ -> FishingOutcomes.complete();
                      case DispatcherMessage.Heartbeat it when !it.conditions().isEmpty() ->
                          FishingOutcomes.complete();
                      default -> FishingOutcomes.continueAndIgnore();
                    })
            .getLast();
    return last instanceof DispatcherMessage.NetworksApplied applied ? applied.version() : 0;
  }

  @Test
  void anOlderTermOrAnOrderOutOfTurnIsPassedOver() {
    AssignedTask other = Tasks.of("t2");
    try (TestDispatcher testDispatcher = dispatcher().open(task)) {
      testDispatcher.until(task, RUNNING);
      testDispatcher
          .agent()
          .tell(new AgentMessage.Assignments(0, 99, true, List.of(other), List.of()));
      testDispatcher
          .agent()
          .tell(new AgentMessage.Assignments(1, 1, true, List.of(other), List.of()));
      testDispatcher.await(DispatcherMessage.Heartbeat.class);
      assertThat(engine.containers()).hasSize(1);
      assertThat(container(task).phase()).isEqualTo(Phase.RUNNING);
    }
  }

  @Test
  void aNodeThatLeavesTheSwarmLeavesNothing() {
    TestProbe<Done> left = kit.createTestProbe();
    try (TestDispatcher testDispatcher = dispatcher().open(task, Tasks.of("t2"))) {
      testDispatcher.until(task, RUNNING);
      testDispatcher.agent().tell(new Agent.Leave(left.getRef()));
      left.receiveMessage(Duration.ofSeconds(10));
      assertThat(engine.containers()).isEmpty();
      assertThat(new TaskStore(folder).readAll().tasks()).isEmpty();
    }
  }

  /** Otherwise a replacement would start while the container is still being stopped. */
  @Test
  void aNodeThatLeavesSaysThatItIsGoneOnceItsContainersAre() {
    TestProbe<Done> left = kit.createTestProbe();
    try (TestDispatcher testDispatcher = dispatcher().open(task)) {
      testDispatcher.until(task, RUNNING);
      engine.failNext(Operation.STOP, Fault.NOT_HEARD);
      testDispatcher.agent().tell(new Agent.Leave(left.getRef()));
      testDispatcher.await(DispatcherMessage.Leaving.class);
      testDispatcher.assign(Tasks.of("t2"));
      testDispatcher.await(DispatcherMessage.Leave.class);
      assertThat(engine.containers()).isEmpty();
      left.receiveMessage(Duration.ofSeconds(10));
    }
  }

  @Test
  void anOrderThatWasLostOnTheWayIsAskedForAgain() {
    try (TestDispatcher testDispatcher = dispatcher().open(task)) {
      testDispatcher.until(task, RUNNING);
      testDispatcher
          .agent()
          .tell(new AgentMessage.Assignments(1, 9, false, List.of(Tasks.of("t2")), List.of()));
      testDispatcher.await(DispatcherMessage.Register.class);
    }
  }
}
