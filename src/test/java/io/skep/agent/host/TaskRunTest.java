package io.skep.agent.host;

import static io.skep.model.spec.TaskState.ACCEPTED;
import static io.skep.model.spec.TaskState.COMPLETE;
import static io.skep.model.spec.TaskState.FAILED;
import static io.skep.model.spec.TaskState.PREPARING;
import static io.skep.model.spec.TaskState.READY;
import static io.skep.model.spec.TaskState.REJECTED;
import static io.skep.model.spec.TaskState.RUNNING;
import static io.skep.model.spec.TaskState.SHUTDOWN;
import static io.skep.model.spec.TaskState.STARTING;
import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.agent.AgentBench;
import io.skep.agent.Tasks;
import io.skep.agent.engine.ContainerView.Health;
import io.skep.agent.engine.ContainerView.Phase;
import io.skep.agent.memory.Call;
import io.skep.agent.memory.Call.Operation;
import io.skep.agent.memory.Fault;
import io.skep.agent.memory.Program;
import io.skep.model.spec.ContainerStatus;
import io.skep.model.spec.NetworkSpec;
import io.skep.model.spec.NodeNetwork;
import io.skep.model.spec.PortConfig;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.TaskStatus;
import io.skep.protocol.AssignedTask;
import io.skep.protocol.DispatcherMessage;
import io.skep.protocol.TaskDependencies;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The life of one task in an agent, from its assignment to its end. */
@Tag("integration")
final class TaskRunTest extends AgentBench {
  @Test
  void aTaskGoesThroughEveryStateOnceAndInOrder() {
    try (TestDispatcher testDispatcher = dispatcher().open(task)) {
      TaskStatus running = testDispatcher.until(task, RUNNING);
      assertThat(testDispatcher.states(task))
          .containsExactly(ACCEPTED, PREPARING, READY, STARTING, RUNNING);
      assertThat(running.message()).isEqualTo("started");
      assertThat(running.containerStatus().containerId()).isEqualTo(container(task).id());
      // As in Moby's TestServiceHealthStart, clients find the container of a starting task by its
      // status.
      assertThat(testDispatcher.until(task, STARTING).containerStatus())
          .isEqualTo(new ContainerStatus(container(task).id(), 0, 0));
      assertThat(heard(Operation.CREATE, task)).isEqualTo(1);
      assertThat(heard(Operation.START, task)).isEqualTo(1);
    }
  }

  @Test
  void aTaskWaitsAtReadyUntilItIsWantedToRun() {
    try (TestDispatcher testDispatcher = dispatcher().open(task.withDesired(READY))) {
      assertThat(testDispatcher.until(task, READY).message()).isEqualTo("prepared");
      testDispatcher.await(DispatcherMessage.Heartbeat.class);
      assertThat(heard(Operation.START, task)).isZero();
      testDispatcher.assign(task.withDesired(RUNNING)).until(task, RUNNING);
      assertThat(heard(Operation.START, task)).isEqualTo(1);
    }
  }

  /**
   * When a service is scaled up and down on a busy host, tasks that still wait for their container
   * must go.
   */
  @Test
  void aTaskThatIsDismissedWhileItWaitsForTheEngineIsNeverMade() {
    AssignedTask[] slow =
        IntStream.rangeClosed(1, TestDispatcher.QUICK.maxCalls())
            .mapToObj(i -> Tasks.of("slow" + i))
            .toArray(AssignedTask[]::new);
    for (AssignedTask _ : slow) {
      engine.failNext(Operation.CREATE, Fault.HANGS);
    }
    try (TestDispatcher testDispatcher = dispatcher().open(slow)) {
      await().until(() -> Stream.of(slow).allMatch(each -> heard(Operation.CREATE, each) == 1));
      testDispatcher.assign(task).until(task, ACCEPTED);
      testDispatcher.assign(task.withDesired(SHUTDOWN)).until(task, SHUTDOWN);
      assertThat(heard(Operation.CREATE, task)).isZero();
    }
  }

  /**
   * If a registry does not respond, the engine waits for up to 50 s. This must not delay tasks
   * whose image is on the node.
   */
  @Test
  void aSilentRegistryIsNotWaitedForWhereTheImageIsThere() {
    engine.failNext(Operation.PULL, Fault.HANGS);
    try (TestDispatcher testDispatcher = dispatcher().open(task)) {
      assertThat(testDispatcher.until(task, RUNNING).message())
          .isEqualTo("started (the registry did not answer: with the image that was on the node)");
    }
  }

  @Test
  void whatTheNodeCannotCarryIsNotPassedOverInSilence() {
    AssignedTask published =
        Tasks.of(
            "t1",
            "{\"ContainerSpec\":{\"Image\":\"app\"}}",
            List.of(new PortConfig(null, "tcp", 80, 8080, "ingress")));
    ContainerNetworks none = ContainerNetworks.none("this node lacks the program nft");
    String words =
        " (not at ingress ports 8080:80/tcp; use mode=host: this node lacks the program nft)";
    try (TestDispatcher testDispatcher =
        new TestDispatcher(kit, engine, none, folder, clock, TestDispatcher.QUICK)
            .open(published)) {
      assertThat(testDispatcher.until(published, READY).message()).isEqualTo("prepared" + words);
      assertThat(testDispatcher.until(published, RUNNING).message()).isEqualTo("started" + words);
    }
  }

  /**
   * The node's copy of a network is removed with the last task in it, or when the swarm removes the
   * network.
   */
  @Test
  void aNetworkOfTheNodeIsThereAsLongAsATaskIsInIt() {
    AssignedTask first = inNetworks(Tasks.of("t1"), "n1", "n2");
    AssignedTask second = inNetworks(Tasks.of("t2"), "n1");
    try (TestDispatcher testDispatcher = dispatcher().open(first, second)) {
      testDispatcher.until(first, RUNNING);
      testDispatcher.until(second, RUNNING);
      assertThat(engine.networks()).containsExactlyInAnyOrder("n1", "n2");
      testDispatcher.drop(first.id());
      await().until(() -> engine.networks().equals(Set.of("n1")));
      engine.crash(second.name(), 1);
      testDispatcher.until(second, FAILED);
      assertThat(engine.networks()).containsExactly("n1");
      testDispatcher.assign(inNetworks(second));
      await().until(() -> engine.networks().isEmpty());
    }
  }

  private static AssignedTask inNetworks(AssignedTask task, String... ids) {
    NetworkSpec bridge =
        new NetworkSpec(
            "net", null, "bridge", null, false, false, false, false, null, null, null, false, null);
    List<NodeNetwork> networks =
        Stream.of(ids).map(id -> new NodeNetwork(id, bridge, null, null)).toList();
    return task.withDependencies(
        new TaskDependencies("host", "linux", "x86_64", List.of(), List.of(), networks, List.of()));
  }

  @Test
  void aHostPortIsReportedAsTheEngineBoundIt() {
    AssignedTask published =
        Tasks.of(
            "t1",
            "{\"ContainerSpec\":{\"Image\":\"app\"}}",
            List.of(new PortConfig(null, "tcp", 80, 0, "host")));
    try (TestDispatcher testDispatcher = dispatcher().open(published)) {
      assertThat(testDispatcher.until(published, RUNNING).portStatus().ports())
          .containsExactly(new PortConfig(null, "tcp", 80, 32768, "host"));
    }
  }

  @Test
  void aTaskRunsOnlyAfterItsFirstHealthyProbe() {
    engine.withImage("app", Program.withHealthCheck(Duration.ofSeconds(3), true));
    try (TestDispatcher testDispatcher = dispatcher().open(task)) {
      testDispatcher.until(task, STARTING);
      await().until(() -> container(task).phase() == Phase.RUNNING);
      testDispatcher.await(DispatcherMessage.Heartbeat.class);
      assertThat(testDispatcher.states(task)).doesNotContain(RUNNING);
      clock.pass(Duration.ofSeconds(3));
      engine.tick();
      testDispatcher.until(task, RUNNING);
    }
  }

  @Test
  void anUnhealthyTaskNeverRunsAndFails() {
    engine.withImage("app", Program.withHealthCheck(Duration.ofSeconds(3), false));
    try (TestDispatcher testDispatcher = dispatcher().open(task)) {
      testDispatcher.until(task, STARTING);
      await().until(() -> container(task).phase() == Phase.RUNNING);
      clock.pass(Duration.ofSeconds(3));
      engine.tick();
      TaskStatus failed = testDispatcher.until(task, FAILED);
      assertThat(failed.err())
          .isEqualTo("task: non-zero exit (137): dockerexec: unhealthy container");
      assertThat(failed.message()).isEqualTo("starting");
      assertThat(failed.containerStatus().exitCode()).isEqualTo(137);
    }
  }

  /** It got its stop signal while all nodes still sent it connections. */
  @Test
  void aTaskWithClientsIsReportedAsUnhealthyBeforeItIsStopped() {
    engine.withImage("app", Program.withHealthCheck(Duration.ZERO, true));
    AssignedTask published =
        Tasks.of(
            "t1",
            "{\"ContainerSpec\":{\"Image\":\"app\"}}",
            List.of(new PortConfig(null, "tcp", 80, 8080, "ingress")));
    try (TestDispatcher testDispatcher = dispatcher().open(published)) {
      testDispatcher.until(published, STARTING);
      await().until(() -> container(published).phase() == Phase.RUNNING);
      engine.tick();
      testDispatcher.until(published, RUNNING);
      engine.setHealth(published.name(), Health.UNHEALTHY);
      TaskStatus failed = testDispatcher.until(published, FAILED);
      assertThat(testDispatcher.errors(published))
          .containsExactly("running: " + TaskStatus.UNHEALTHY, "failed: " + failed.err());
      assertThat(container(published).phase()).isEqualTo(Phase.ENDED);
    }
  }

  @Test
  void aTaskThatFallsIllIsStoppedAndFails() {
    engine.withImage("app", Program.withHealthCheck(Duration.ZERO, true));
    try (TestDispatcher testDispatcher = dispatcher().open(task)) {
      testDispatcher.until(task, STARTING);
      await().until(() -> container(task).phase() == Phase.RUNNING);
      engine.tick();
      testDispatcher.until(task, RUNNING);
      engine.setHealth(task.name(), Health.UNHEALTHY);
      assertThat(testDispatcher.until(task, FAILED).message()).isEqualTo("started");
      assertThat(container(task).phase()).isEqualTo(Phase.ENDED);
    }
  }

  @Test
  void aMissingImageIsRejected() {
    AssignedTask lost = Tasks.of("t1", "{\"Image\":\"nosuch/image:1\"}");
    try (TestDispatcher testDispatcher = dispatcher().open(lost)) {
      TaskStatus rejected = testDispatcher.until(lost, REJECTED);
      assertThat(rejected.err())
          .isEqualTo(
              "No such image: nosuch/image:1: the pull failed: pull access denied for nosuch/image:1");
      assertThat(rejected.message()).isEqualTo("preparing");
      assertThat(rejected.containerStatus().containerId()).isEmpty();
    }
  }

  @Test
  void aMountWithoutSenseIsRejectedBeforeTheEngineIsAsked() {
    AssignedTask bad =
        Tasks.of(
            "t1",
            "{\"Image\":\"app\",\"Mounts\":[{\"Type\":\"bind\",\"Source\":\"relative\","
                + "\"Target\":\"/x\"}]}");
    try (TestDispatcher testDispatcher = dispatcher().open(bad)) {
      TaskStatus rejected = testDispatcher.until(bad, REJECTED);
      assertThat(rejected.err())
          .isEqualTo("invalid bind mount source, must be an absolute path: relative");
      assertThat(rejected.message()).isEqualTo("resolving controller failed");
      assertThat(rejected.containerStatus()).isNull();
      assertThat(heard(Operation.CREATE, bad)).isZero();
    }
  }

  @Test
  void aCommandThatCannotBeStartedFailsWithTheEnginesWords() {
    engine.withImage("app", Program.failsToStart("exec: \"nope\": not found"));
    try (TestDispatcher testDispatcher = dispatcher().open(task)) {
      TaskStatus failed = testDispatcher.until(task, FAILED);
      assertThat(failed.err()).isEqualTo("starting container failed: exec: \"nope\": not found");
      assertThat(failed.message()).isEqualTo("starting");
      assertThat(failed.containerStatus().exitCode()).isEqualTo(127);
    }
  }

  @Test
  void aTaskThatEndsWellIsCompleteAndOneThatEndsBadlyFailed() {
    engine.withImage("app", Program.exitsAfter(Duration.ZERO, 3));
    engine.withImage("job", Program.exitsAfter(Duration.ZERO, 0));
    AssignedTask job = Tasks.of("t2", "{\"Image\":\"job\"}").withDesired(COMPLETE);
    try (TestDispatcher testDispatcher = dispatcher().open(task, job)) {
      testDispatcher.until(task, RUNNING);
      testDispatcher.until(job, RUNNING);
      engine.tick();
      TaskStatus failed = testDispatcher.until(task, FAILED);
      assertThat(failed.err()).isEqualTo("task: non-zero exit (3)");
      assertThat(failed.message()).isEqualTo("started");
      assertThat(testDispatcher.until(job, COMPLETE).message()).isEqualTo("finished");
    }
  }

  @ParameterizedTest
  @EnumSource(
      value = TaskState.class,
      names = {"READY", "RUNNING"})
  void aTaskThatIsNotWantedIsShutDown(TaskState at) {
    try (TestDispatcher testDispatcher = dispatcher().open(task.withDesired(at))) {
      testDispatcher.until(task, at);
      TaskStatus stopped = testDispatcher.assign(task.withDesired(SHUTDOWN)).until(task, SHUTDOWN);
      assertThat(stopped.message()).isEqualTo("shutdown");
      assertThat(stopped.containerStatus().containerId()).isEqualTo(container(task).id());
      assertThat(container(task).phase()).isNotEqualTo(Phase.RUNNING);
    }
  }

  @Test
  void aPullThatHangsEndsWhenTheTaskIsNotWanted() {
    engine.failNext(Operation.PULL, Fault.HANGS);
    try (TestDispatcher testDispatcher = dispatcher().open(task)) {
      testDispatcher.until(task, PREPARING);
      await().until(() -> engine.calls().contains(new Call(Operation.PULL, "app")));
      testDispatcher.assign(task.withDesired(SHUTDOWN)).until(task, SHUTDOWN);
      assertThat(engine.containers()).isEmpty();
    }
  }

  @Test
  void manyTasksOfOneImageFetchItTogether() {
    AssignedTask[] many = new AssignedTask[50];
    for (int i = 0; i < many.length; i++) {
      many[i] = Tasks.of("many" + i);
    }
    try (TestDispatcher testDispatcher = dispatcher().open(many)) {
      for (AssignedTask each : many) {
        testDispatcher.until(each, RUNNING);
      }
      assertThat(engine.containers()).hasSize(50);
    }
  }
}
