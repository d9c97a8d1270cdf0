package io.skep.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.agent.host.ContainerProcesses;
import io.skep.agent.host.ContainerProcesses.ContainerProcess;
import io.skep.model.TaskId;
import io.skep.model.spec.ContainerStatus;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.TaskStatus;
import io.skep.protocol.TaskReport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A container that died while its engine hung stayed in the routing mesh, shown as running. */
final class ProcessWatchTest {
  private static final TaskId TASK = new TaskId("t");
  private static final String CONTAINER = "c0ffee";

  @TempDir private Path proc;
  private final List<Map<String, ContainerProcess>> told = new ArrayList<>();
  private ProcessWatch watch;

  @BeforeEach
  void runningTask() {
    watch = new ProcessWatch(new ContainerProcesses(proc), told::add);
    watch.onAssigned(TASK, TaskState.RUNNING, 7);
    watch.onReported(TASK, status(TaskState.RUNNING));
  }

  private static TaskStatus status(TaskState state) {
    return new TaskStatus(
        Instant.EPOCH, state, "started", null, new ContainerStatus(CONTAINER, 42, 0), null);
  }

  private void process(long pid, String group, long started) throws IOException {
    Path folder = Files.createDirectories(proc.resolve("" + pid));
    Files.writeString(folder.resolve("cgroup"), "0::/docker/" + group + "\n");
    Files.writeString(
        folder.resolve("stat"), pid + " (a) b) S" + " 0".repeat(18) + " " + started + " 0\n");
  }

  private void end(long pid) throws IOException {
    for (String file : List.of("/cgroup", "/stat", "")) {
      Files.delete(proc.resolve(pid + file));
    }
  }

  private List<TaskStatus> looks(int count) {
    List<TaskReport> reports = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      reports.addAll(watch.poll(Instant.EPOCH));
    }
    return reports.stream().map(TaskReport::status).toList();
  }

  @Test
  void anEndedContainerIsReportedOnceAndGetsNoConnections() throws IOException {
    process(42, CONTAINER, 5);
    assertThat(looks(30)).isEmpty();
    assertThat(watch.hasRunningContainer()).isTrue();
    end(42);
    assertThat(looks(1)).as("the engine may tell first").isEmpty();
    assertThat(watch.hasRunningContainer()).isFalse();
    assertThat(looks(30))
        .singleElement()
        .matches(status -> status.hasContainerEndedError() && !status.runsHealthily());
    assertThat(told).extracting(each -> each.get("t").isRunning()).containsExactly(true, false);
  }

  @Test
  void theEndIsReportedAgainAfterAnotherReportOfTheRunningTask() throws IOException {
    process(42, CONTAINER, 5);
    looks(1);
    end(42);
    looks(2);
    watch.onReported(TASK, status(TaskState.RUNNING).withError(Instant.EPOCH, "waiting for it"));
    assertThat(looks(30)).singleElement().matches(TaskStatus::hasContainerEndedError);
  }

  @Test
  void anEndThatTheEngineTellsIsNotReported() throws IOException {
    process(42, CONTAINER, 5);
    looks(1);
    end(42);
    looks(1);
    watch.onReported(TASK, status(TaskState.FAILED));
    assertThat(looks(30)).isEmpty();
    assertThat(told.getLast().get("t").isRunning()).isFalse();
  }

  @Test
  void aContainerWhoseProcessWasNeverSeenIsNotJudged() throws IOException {
    process(42, "another", 5);
    looks(1);
    end(42);
    assertThat(looks(30)).isEmpty();
    assertThat(told).containsExactly(Map.of());
  }

  @Test
  void aProcessIdThatIsUsedAgainDoesNotCount() throws IOException {
    process(42, CONTAINER, 5);
    looks(1);
    process(42, "another", 9);
    assertThat(looks(2)).singleElement().matches(TaskStatus::hasContainerEndedError);
  }

  @Test
  void aRestartedContainerStillRuns() throws IOException {
    process(42, CONTAINER, 5);
    looks(1);
    end(42);
    process(43, CONTAINER, 9);
    assertThat(looks(30)).isEmpty();
  }

  @Test
  void aTaskThatIsBeingStoppedGivesASlowEngineMoreTime() throws IOException {
    process(42, CONTAINER, 5);
    looks(1);
    watch.onAssigned(TASK, TaskState.SHUTDOWN, 8);
    end(42);
    assertThat(looks(14)).isEmpty();
    assertThat(looks(1)).hasSize(1);
  }
}
