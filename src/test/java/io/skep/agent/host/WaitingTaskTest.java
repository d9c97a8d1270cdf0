package io.skep.agent.host;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.agent.AgentBench;
import io.skep.agent.Tasks;
import io.skep.agent.engine.ContainerView.Health;
import io.skep.agent.engine.Engine;
import io.skep.agent.engine.EngineException;
import io.skep.agent.memory.Call.Operation;
import io.skep.agent.memory.Fault;
import io.skep.agent.memory.Program;
import io.skep.agent.task.AgentEvent;
import io.skep.agent.task.TaskMessage;
import io.skep.model.spec.PortConfig;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.TaskStatus;
import io.skep.protocol.AssignedTask;
import io.skep.protocol.DispatcherMessage;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A task that takes long to run or to stop says what it waits for. */
final class WaitingTaskTest extends AgentBench {
  private static final String WHY = TaskStatus.AWAITS_NETWORKS + "nft fails";

  /** Networks that are ready only after this many tries. */
  private static ContainerNetworks readyAfter(int tries) {
    AtomicInteger left = new AtomicInteger(tries);
    ContainerNetworks none = ContainerNetworks.none("");
    return (ContainerNetworks)
        Proxy.newProxyInstance(
            ContainerNetworks.class.getClassLoader(),
            new Class<?>[] {ContainerNetworks.class},
            (proxy, method, arguments) -> {
              if (method.getName().equals("awaitApplied") && left.getAndDecrement() > 0) {
                throw EngineException.unavailable(WHY);
              }
              return method.invoke(none, arguments);
            });
  }

  private TestDispatcher impatient(Engine with) {
    AgentSettings q = TestDispatcher.QUICK;
    AgentSettings settings =
        new AgentSettings(
            q.heartbeatInterval(),
            q.resendInterval(),
            q.maxBatchSize(),
            q.describeInterval(),
            q.listInterval(),
            q.engineGrace(),
            q.minRetryDelay(),
            q.maxRetryDelay(),
            q.callTimeout(),
            q.pullTimeout(),
            q.registryTimeout(),
            q.maxCalls(),
            q.maxLongCalls(),
            Duration.ofMillis(200));
    return new TestDispatcher(kit, with, folder, clock, settings);
  }

  /** The engine in memory, but with another answer to the calls of one method. */
  private Engine answering(String name, Callable<?> answer) {
    return (Engine)
        Proxy.newProxyInstance(
            Engine.class.getClassLoader(),
            new Class<?>[] {Engine.class},
            (proxy, method, arguments) -> {
              try {
                return method.getName().equals(name)
                    ? answer.call()
                    : method.invoke(engine, arguments);
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            });
  }

  @ParameterizedTest
  @CsvSource({
    "PULL, to pull image app",
    "CREATE, to create the container",
    "START, to start the container"
  })
  void aCallThatHangsIsNamed(Operation operation, String step) {
    engine.failNext(operation, Fault.HANGS);
    try (TestDispatcher dispatcher = impatient(engine).open(task)) {
      assertThat(dispatcher.untilError(task, step)).isEqualTo("waiting for the engine " + step);
    }
  }

  @Test
  void anErrorThatChangesWithEachRetryIsShownButNotEachTime() {
    AtomicInteger tries = new AtomicInteger();
    Engine failing =
        answering(
            "start",
            () -> {
              throw EngineException.unavailable("broken\npipe " + tries.incrementAndGet());
            });
    try (TestDispatcher dispatcher = impatient(failing).open(task)) {
      dispatcher.untilError(task, "to start the container: broken\\npipe");
      while (tries.get() < 20) {
        dispatcher.await(DispatcherMessage.Heartbeat.class);
      }
      assertThat(dispatcher.errors(task)).filteredOn(it -> it.contains("pipe")).hasSizeLessThan(10);
    }
  }

  @Test
  void aHealthCheckIsNamedOnceWithTheStartIntervalThatTheEngineIgnores() {
    engine.withImage("app", Program.withHealthCheck(Duration.ofMinutes(10), true));
    AssignedTask checked =
        Tasks.of(
            "t2",
            "{\"Image\":\"app\",\"Healthcheck\":{\"Interval\":600000000000,\"StartInterval\":1000000000}}");
    try (TestDispatcher dispatcher = impatient(engine).open(checked)) {
      assertThat(dispatcher.untilError(checked, "health check"))
          .contains("whose interval is 10m", "start interval is ignored");
      int reports = dispatcher.states(checked).size();
      long looks = heard(Operation.INSPECT, checked);
      dispatcher
          .agent()
          .tell(new AgentEvent.ContainerChanged(checked.id(), TaskMessage.Signal.INSPECT));
      await().until(() -> heard(Operation.INSPECT, checked) > looks);
      engine.setHealth(checked.name(), Health.HEALTHY);
      assertThat(dispatcher.until(checked, TaskState.RUNNING).err()).isNull();
      assertThat(dispatcher.states(checked)).hasSize(reports + 1);
    }
  }

  @Test
  void aContainerThatCannotBeStoppedShowsTheEnginesAnswer() {
    try (TestDispatcher dispatcher = impatient(engine).open(task)) {
      dispatcher.until(task, TaskState.RUNNING);
      engine.refuseToStop(task.name(), "no exit event");
      assertThat(
              dispatcher
                  .assign(task.withDesired(TaskState.SHUTDOWN))
                  .untilError(task, "exit event"))
          .isEqualTo("waiting for the container to stop (grace period 10s): no exit event");
      engine.refuseToStop(task.name(), null);
      assertThat(dispatcher.until(task, TaskState.SHUTDOWN).err()).isNull();
    }
  }

  @Test
  void anUnhealthyContainerThatCannotBeStoppedStaysUnhealthy() {
    try (TestDispatcher dispatcher = impatient(engine).open(task)) {
      dispatcher.until(task, TaskState.RUNNING);
      engine.refuseToStop(task.name(), "no exit event");
      engine.setHealth(task.name(), Health.UNHEALTHY);
      assertThat(dispatcher.untilError(task, "exit event")).startsWith(TaskStatus.UNHEALTHY);
      engine.refuseToStop(task.name(), null);
      dispatcher.until(task, TaskState.FAILED);
    }
  }

  /** After a clock was set back, the engine refused the question, and the task stayed running. */
  @Test
  void aTaskEndsWithItsContainerThoughTheEngineCannotSayWhy() {
    Engine clueless =
        answering(
            "terminationCause",
            () -> {
              throw EngineException.refused("since cannot be after until");
            });
    try (TestDispatcher dispatcher = impatient(clueless).open(task)) {
      dispatcher.until(task, TaskState.RUNNING);
      engine.crash(task.name(), 3);
      assertThat(dispatcher.until(task, TaskState.FAILED).err())
          .isEqualTo("task: non-zero exit (3)");
    }
  }

  /**
   * A task whose node could not apply its network settings stayed Starting, and did not say why.
   */
  @Test
  void itSaysWhyAndLosesTheErrorWhenItRuns() {
    AssignedTask web =
        Tasks.of(
            "t2",
            "{\"ContainerSpec\":{\"Image\":\"app\"}}",
            List.of(new PortConfig(null, "udp", 53, 53, "ingress")));
    try (TestDispatcher dispatcher =
        new TestDispatcher(kit, engine, readyAfter(3), folder, clock, TestDispatcher.QUICK)
            .open(web)) {
      assertThat(dispatcher.until(web, TaskState.RUNNING).err()).isNull();
      assertThat(dispatcher.errors(web)).containsExactly(TaskState.STARTING + ": " + WHY);
    }
  }
}
