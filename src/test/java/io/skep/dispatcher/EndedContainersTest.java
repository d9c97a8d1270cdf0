package io.skep.dispatcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.entity.task.TaskCommand;
import io.skep.entity.task.TaskEvent.TaskCreated;
import io.skep.model.NodeId;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.spec.EndpointSpec;
import io.skep.model.spec.PortConfig;
import io.skep.model.spec.RestartPolicy;
import io.skep.model.spec.TaskSpec;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.TaskStatus;
import io.skep.protocol.NetworkUpdate.TaskEndpoint;
import io.skep.protocol.probe.TaskProbe.Liveness;
import io.skep.testdata.Life;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** After a node's daemon and engine were stopped, its tasks got connections for a minute. */
final class EndedContainersTest {
  private static final Duration GRACE = Duration.ofSeconds(60);

  private final FedSwarm swarm = new FedSwarm("a", "b");
  private EndedContainers ended;
  private long now;

  @BeforeEach
  void runningTask() {
    swarm.service("web", 1, List.of());
    swarm.task("t", "web", "a");
    swarm.reaches("t", TaskState.RUNNING);
    swarm.send();
    ended = new EndedContainers(swarm.view(), GRACE, now);
  }

  private void after(int seconds, Map<String, Liveness> findings) {
    now += Duration.ofSeconds(seconds).toNanos();
    ended
        .statusChanges(swarm.view(), findings, now, Life.START)
        .forEach(
            (id, status) ->
                swarm.in(world -> world.task(id.value(), new TaskCommand.SetTaskStatus(status))));
    ended.track(swarm.view(), swarm.unsent(), now);
    swarm.send();
  }

  private TaskStatus status(String task) {
    return swarm.view().task(new TaskId(task)).orElseThrow().value().status();
  }

  private boolean getsConnections() {
    return swarm.knownTo("b").get("t") instanceof TaskEndpoint task && task.ready();
  }

  @Test
  void anEndedTaskLeavesTheMeshAtOnceAndFailsLater() {
    assertThat(getsConnections()).isTrue();
    after(0, Map.of("t", Liveness.ENDED));
    assertThat(getsConnections()).isFalse();
    after(9, Map.of("t", Liveness.ENDED));
    assertThat(status("t").state()).isEqualTo(TaskState.RUNNING);
    after(1, Map.of("t", Liveness.ENDED));
    assertThat(status("t").state()).isEqualTo(TaskState.FAILED);
    assertThat(status("t").message()).isEqualTo(TaskStatus.INTERRUPTED);
  }

  @Test
  void aTaskThatRunsOrCannotBeProbedIsLeftAlone() {
    after(100, Map.of());
    after(100, Map.of("t", Liveness.UNKNOWN, "other", Liveness.ENDED));
    after(100, Map.of("t", Liveness.RUNNING));
    assertThat(status("t").runsHealthily()).isTrue();
  }

  @Test
  void aContainerThatWasStartedAgainKeepsItsTask() {
    after(0, Map.of("t", Liveness.ENDED));
    after(10, Map.of("t", Liveness.RUNNING));
    after(100, Map.of());
    assertThat(getsConnections()).isTrue();
  }

  @Test
  void theNodeMayStillReportTheExitCode() {
    after(0, Map.of("t", Liveness.ENDED));
    swarm.reaches("t", TaskState.COMPLETE);
    after(1, Map.of("t", Liveness.ENDED));
    after(100, Map.of());
    assertThat(status("t").state()).isEqualTo(TaskState.COMPLETE);
  }

  @Test
  void theNextLeaderGoesOn() {
    after(0, Map.of("t", Liveness.ENDED));
    ended = new EndedContainers(swarm.view(), GRACE, now);
    after(10, Map.of());
    assertThat(status("t").state()).isEqualTo(TaskState.FAILED);
  }

  @ParameterizedTest
  @CsvSource({
    "RUNNING, any, false, 10, FAILED",
    "RUNNING, on-failure, true, 10, FAILED",
    "RUNNING, on-failure, false, 60, FAILED",
    "RUNNING, none, false, 60, FAILED",
    "COMPLETE, any, true, 60, FAILED",
    "SHUTDOWN, none, false, 10, SHUTDOWN"
  })
  void aTaskThatMayHaveDoneItsWorkWaitsLonger(
      TaskState desired, String condition, boolean publishes, int seconds, TaskState end) {
    RestartPolicy policy = new RestartPolicy(condition, null, null, null);
    TaskSpec spec = new TaskSpec(null, null, null, null, policy, null, null, null, 0, null);
    List<PortConfig> ports =
        publishes ? List.of(new PortConfig(null, "tcp", 80, 80, "host")) : List.of();
    TaskCreated created =
        new TaskCreated(
            new ServiceId("web"),
            "web",
            Map.of(),
            2,
            new NodeId("a"),
            1,
            spec,
            new EndpointSpec("vip", ports),
            desired,
            null,
            null);
    swarm.in(world -> world.task("u", new TaskCommand.CreateTask(created)));
    swarm.reaches("u", TaskState.RUNNING);
    after(0, Map.of("u", Liveness.ENDED));
    after(seconds - 1, Map.of());
    assertThat(status("u").hasContainerEndedError()).isTrue();
    after(1, Map.of());
    assertThat(status("u").state()).isEqualTo(end);
  }
}
