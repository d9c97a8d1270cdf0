package io.skep.agent.store;

import static io.skep.model.spec.TaskState.ACCEPTED;
import static io.skep.model.spec.TaskState.FAILED;
import static io.skep.model.spec.TaskState.PREPARING;
import static io.skep.model.spec.TaskState.READY;
import static io.skep.model.spec.TaskState.RUNNING;
import static io.skep.model.spec.TaskState.SHUTDOWN;
import static io.skep.model.spec.TaskState.STARTING;
import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.agent.AgentBench;
import io.skep.agent.Tasks;
import io.skep.agent.engine.ContainerView.Phase;
import io.skep.agent.host.TestDispatcher;
import io.skep.agent.memory.Call;
import io.skep.agent.memory.Call.Operation;
import io.skep.agent.memory.Fault;
import io.skep.agent.memory.Program;
import io.skep.model.spec.Ending;
import io.skep.model.spec.TaskStatus;
import io.skep.model.spec.node.NodeCondition;
import io.skep.protocol.AssignedTask;
import io.skep.protocol.DispatcherMessage;
import io.skep.protocol.RegistryAuth;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What happens to tasks if the agent, its engine or a response is lost. */
@Tag("integration")
final class AgentRecoveryTest extends AgentBench {
  @ParameterizedTest
  @EnumSource(
      value = Operation.class,
      names = {"PULL", "CREATE", "START", "INSPECT"})
  void aLostAnswerMakesNoSecondContainerAndLosesNone(Operation operation) {
    engine.failNext(operation, Fault.ANSWER_LOST);
    engine.failNext(operation, Fault.NOT_HEARD);
    try (TestDispatcher testDispatcher = dispatcher().open(task)) {
      testDispatcher.until(task, RUNNING);
      assertThat(engine.containers()).hasSize(1);
      assertThat(testDispatcher.states(task))
          .containsExactly(ACCEPTED, PREPARING, READY, STARTING, RUNNING);
    }
  }

  @ParameterizedTest
  @EnumSource(
      value = Operation.class,
      names = {"PULL", "CREATE", "START", "INSPECT"})
  void aCrashAtAnyStepMakesNoSecondContainerAndLosesNone(Operation operation) {
    engine.failNext(operation, Fault.HANGS);
    try (TestDispatcher first = dispatcher().open(task)) {
      await().until(() -> engine.calls().stream().anyMatch(call -> call.operation() == operation));
      first.crash();
    }
    try (TestDispatcher second = dispatcher().open(task)) {
      second.until(task, RUNNING);
      assertThat(engine.containers()).hasSize(1);
    }
  }

  @Test
  void aRestartAdoptsWhatRunsAndDoesNotStartItAgain() {
    AssignedTask other = Tasks.of("t2");
    try (TestDispatcher first = dispatcher().open(task, other)) {
      first.until(task, RUNNING);
      first.until(other, RUNNING);
    }
    engine.crash(other.name(), 5);
    try (TestDispatcher second = dispatcher().open(task, other)) {
      TaskStatus failed = second.until(other, FAILED);
      assertThat(failed.err()).isEqualTo("task: non-zero exit (5)");
      second.await(DispatcherMessage.Heartbeat.class);
      assertThat(container(task).phase()).isEqualTo(Phase.RUNNING);
      assertThat(heard(Operation.START, task)).isEqualTo(1);
      assertThat(heard(Operation.START, other)).isEqualTo(1);
      assertThat(heard(Operation.CREATE, task)).isEqualTo(1);
    }
  }

  @Test
  void tasksRunOnWhenNoManagerAnswersAndAreReportedWhenOneDoes() {
    try (TestDispatcher first = dispatcher().open(task)) {
      first.until(task, STARTING);
    }
    try (TestDispatcher second = dispatcher()) {
      await().until(() -> container(task).phase() == Phase.RUNNING);
      engine.crash(task.name(), 9);
      second.open(task);
      second.until(task, RUNNING);
      assertThat(second.until(task, FAILED).containerStatus().exitCode()).isEqualTo(9);
    }
  }

  @Test
  void whatNoManagerKnowsIsRemovedOnlyOnceTheyHaveToldEverything() {
    try (TestDispatcher first = dispatcher().open(task)) {
      first.until(task, RUNNING);
    }
    TaskStore store = new TaskStore(folder);
    store.delete(task.id());
    try (TestDispatcher second = dispatcher()) {
      // Events and inspections count too. After so many requests, sweeps have run and left it
      // alone.
      long before = heardLists();
      await().until(() -> heardLists() > before + 5);
      assertThat(engine.containers()).hasSize(1);
      second.open();
      await().until(() -> engine.containers().isEmpty());
    }
  }

  private long heardLists() {
    return engine.calls().stream().filter(call -> call.operation() == Operation.LIST).count();
  }

  @Test
  void aRemovedContainerIsAFailedTask() {
    try (TestDispatcher testDispatcher = dispatcher().open(task)) {
      testDispatcher.until(task, RUNNING);
      engine.remove(task.name());
      assertThat(testDispatcher.until(task, FAILED).err())
          .isEqualTo("No such container: " + task.name());
      assertThat(testDispatcher.until(task, FAILED).ending())
          .isEqualTo(Ending.of(Ending.Kind.REMOVED));
    }
  }

  @Test
  void anEngineThatRestartsFailsWhatDiedWithIt() {
    try (TestDispatcher testDispatcher = dispatcher().open(task)) {
      testDispatcher.until(task, RUNNING);
      engine.disconnect(true);
      testDispatcher.await(DispatcherMessage.Heartbeat.class);
      engine.reconnect();
      assertThat(testDispatcher.until(task, FAILED).err()).isEqualTo("task: non-zero exit (137)");
    }
  }

  @Test
  void anEngineThatComesBackFindsTheTasksThatLivedOn() {
    try (TestDispatcher testDispatcher = dispatcher().open(task)) {
      testDispatcher.until(task, RUNNING);
      engine.disconnect(false);
      testDispatcher.await(DispatcherMessage.Heartbeat.class);
      engine.reconnect();
      AssignedTask late = Tasks.of("t2");
      testDispatcher.assign(late).until(late, RUNNING);
      assertThat(testDispatcher.states(task)).endsWith(RUNNING);
    }
  }

  @Test
  void anAgentSaysThatItsEngineIsAwayAndThenCountsAsDown() {
    try (TestDispatcher testDispatcher = dispatcher().open(task)) {
      testDispatcher.until(task, RUNNING);
      assertThat(container(task).pid()).as("no process of this host").isGreaterThan(1 << 22);
      engine.disconnect(false);
      assertThat(testDispatcher.await(DispatcherMessage.Unhealthy.class).conditions())
          .extracting(NodeCondition::type)
          .containsExactly("EngineUnavailable");
      engine.reconnect();
      assertThat(testDispatcher.await(DispatcherMessage.Heartbeat.class).conditions()).isEmpty();
    }
  }

  @Test
  void whatWasReplacedWhileNoManagerAnsweredIsStoppedAndRemoved() {
    AssignedTask gone = Tasks.of("t2");
    AssignedTask replaced = Tasks.of("t3");
    try (TestDispatcher testDispatcher = dispatcher().open(task, gone, replaced)) {
      testDispatcher.until(task, RUNNING);
      testDispatcher.until(gone, RUNNING);
      testDispatcher.until(replaced, RUNNING);
    }
    assertThat(engine.containers()).allMatch(each -> each.phase() == Phase.RUNNING);
    try (TestDispatcher testDispatcher =
        dispatcher().term(2).open(task, replaced.withDesired(SHUTDOWN))) {
      testDispatcher.until(replaced, SHUTDOWN);
      await().until(() -> engine.containers().size() == 2);
      assertThat(container(task).phase()).isEqualTo(Phase.RUNNING);
      assertThat(container(replaced).phase()).isEqualTo(Phase.ENDED);
    }
  }

  @Test
  void aTaskWhoseCredentialsWereLostWaitsForThemBeforeItIsFetched() {
    engine.failNext(Operation.PULL, Fault.HANGS);
    AssignedTask secret = task.withRegistryAuth(new RegistryAuth("c2VjcmV0"));
    try (TestDispatcher first = dispatcher().open(secret)) {
      first.until(secret, PREPARING);
      await().until(() -> engine.calls().contains(new Call(Operation.PULL, "app")));
    }
    long pulls = engine.calls().stream().filter(new Call(Operation.PULL, "app")::equals).count();
    try (TestDispatcher second = dispatcher()) {
      await().until(() -> heardLists() > 4);
      assertThat(engine.calls().stream().filter(new Call(Operation.PULL, "app")::equals))
          .hasSize((int) pulls);
      second.open(secret).until(secret, RUNNING);
    }
  }

  @Test
  void aContainerStartedAgainAfterItsTaskEndedIsStopped() {
    try (TestDispatcher testDispatcher = dispatcher().open(task)) {
      testDispatcher.until(task, RUNNING);
      engine.crash(task.name(), 4);
      testDispatcher.until(task, FAILED);
      engine.start(task.name());
      await().until(() -> container(task).phase() == Phase.ENDED);
      assertThat(testDispatcher.states(task)).endsWith(FAILED);
    }
  }

  @Test
  void whatEndedBeforeItWasHealthyIsNotStartedAgainByARestart() {
    engine.withImage("app", Program.withHealthCheck(Duration.ofSeconds(3), true));
    try (TestDispatcher first = dispatcher().open(task)) {
      first.until(task, STARTING);
      await().until(() -> container(task).phase() == Phase.RUNNING);
    }
    engine.crash(task.name(), 6);
    try (TestDispatcher second = dispatcher().open(task)) {
      TaskStatus failed = second.until(task, FAILED);
      assertThat(failed.err()).isEqualTo("task: non-zero exit (6)");
      assertThat(failed.message()).isEqualTo("starting");
      assertThat(heard(Operation.START, task)).isEqualTo(1);
    }
  }
}
