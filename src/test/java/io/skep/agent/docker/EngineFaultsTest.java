package io.skep.agent.docker;

import static io.skep.model.spec.TaskState.FAILED;
import static io.skep.model.spec.TaskState.RUNNING;
import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.agent.Tasks;
import io.skep.agent.host.AgentSettings;
import io.skep.agent.host.TestDispatcher;
import io.skep.daemon.settings.DefaultSettings;
import io.skep.model.spec.TaskStatus;
import io.skep.model.spec.node.NodeDescription;
import io.skep.protocol.AssignedTask;
import io.skep.testbed.DockerCli;
import io.skep.testbed.EngineHost;
import io.skep.testbed.EngineTest;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uses an engine of its own, as it kills the engine. */
@EngineTest
final class EngineFaultsTest {
  private static final ActorTestKit KIT = ActorTestKit.create();
  private static EngineHost host;

  @TempDir private Path folder;

  @BeforeAll
  static void start() {
    host = EngineHost.start("faults");
  }

  @AfterAll
  static void stop() {
    host.close();
    KIT.shutdownTestKit();
  }

  @AfterEach
  void clear() {
    host.removeContainers();
  }

  private static AssignedTask sleeper(String id) {
    return Tasks.of(
        id, "{\"Image\":\"alpine\",\"Args\":[\"sleep\",\"1d\"],\"StopGracePeriod\":1000000}");
  }

  private TestDispatcher desk(DockerEngine engine) {
    return new TestDispatcher(KIT, engine, folder, InstantSource.system());
  }

  @Test
  void theNodeIsDescribedInSwarmsOrder() throws IOException {
    try (DockerEngine engine = new DockerEngine(host.engineUri())) {
      NodeDescription node = engine.describe();
      assertThat(node.hostname()).isEqualTo("faults");
      assertThat(node.platform().os()).isEqualTo("linux");
      assertThat(node.resources().nanoCpus()).isPositive();
      assertThat(node.engine().plugins())
          .extracting(plugin -> plugin.type() + "/" + plugin.name())
          .startsWith("Log/awslogs", "Log/fluentd", "Log/gcplogs")
          .endsWith("Network/null", "Network/overlay", "Volume/local");
    }
  }

  @Test
  void anEngineKilledInTheMidstOfItMakesEveryContainerOnce() throws IOException {
    AssignedTask[] many = new AssignedTask[20];
    for (int i = 0; i < many.length; i++) {
      many[i] = sleeper("kill" + i);
    }
    try (DockerEngine engine = new DockerEngine(host.engineUri());
        TestDispatcher testDispatcher = desk(engine)) {
      testDispatcher.open(many);
      await().until(() -> host.docker().lines("ps", "-aq").size() > 3);
      host.killEngine();
      host.startEngine();
      try {
        settle(testDispatcher, many);
      } catch (AssertionError late) {
        // After such a kill, dockerd may come back locked up, and then only a restart helps.
        if (new DockerCli(host.engineUri(), Duration.ofSeconds(20)).run("info").exit() == 0) {
          throw late;
        }
        host.killEngine();
        host.startEngine();
        settle(testDispatcher, many);
      }
      List<String> names = host.docker().lines("ps", "-a", "--format", "{{.Names}}");
      assertThat(names).hasSize(many.length).hasSameSizeAs(new HashSet<>(names));
    }
  }

  /** Tasks that were running when the engine died have failed; the others must start. */
  private static void settle(TestDispatcher dispatcher, AssignedTask... tasks) {
    for (AssignedTask each : tasks) {
      dispatcher.untilAny(each, RUNNING, FAILED);
    }
  }

  @Test
  void fiftyTasksAtOnceAllRun() throws IOException {
    AssignedTask[] many = new AssignedTask[50];
    for (int i = 0; i < many.length; i++) {
      many[i] = sleeper("many" + i);
    }
    AgentSettings patient = DefaultSettings.agent();
    try (DockerEngine engine = new DockerEngine(host.engineUri());
        TestDispatcher testDispatcher =
            new TestDispatcher(KIT, engine, folder, InstantSource.system(), patient)) {
      testDispatcher.open(many);
      for (AssignedTask each : many) {
        testDispatcher.until(each, RUNNING);
      }
      assertThat(host.docker().lines("ps", "-q")).hasSize(50);
    }
  }

  @Test
  void anAgentThatRestartsAdoptsWhatRuns() throws IOException {
    AssignedTask task = sleeper("adopt");
    AssignedTask other = sleeper("ended");
    String started;
    try (DockerEngine engine = new DockerEngine(host.engineUri());
        TestDispatcher testDispatcher = desk(engine).open(task, other)) {
      testDispatcher.until(task, RUNNING);
      testDispatcher.until(other, RUNNING);
      started = host.docker().ok("inspect", "-f", "{{.State.StartedAt}}", task.name());
    }
    host.docker().ok("kill", other.name());
    try (DockerEngine engine = new DockerEngine(host.engineUri());
        TestDispatcher testDispatcher = desk(engine).open(task, other)) {
      TaskStatus failed = testDispatcher.until(other, FAILED);
      assertThat(failed.containerStatus().exitCode()).isEqualTo(137);
      assertThat(host.docker().ok("inspect", "-f", "{{.State.StartedAt}}", task.name()))
          .isEqualTo(started);
      host.docker().ok("kill", task.name());
      assertThat(testDispatcher.until(task, FAILED).err()).isEqualTo("task: non-zero exit (137)");
    }
  }
}
