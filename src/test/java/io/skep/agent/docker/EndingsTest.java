package io.skep.agent.docker;

import static io.skep.model.spec.TaskState.FAILED;
import static io.skep.model.spec.TaskState.RUNNING;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.agent.AgentSettings;
import io.skep.agent.Tasks;
import io.skep.agent.TestDispatcher;
import io.skep.model.spec.Ending;
import io.skep.model.spec.Ending.Kind;
import io.skep.model.spec.TaskStatus;
import io.skep.protocol.AssignedTask;
import io.skep.testbed.EngineHost;
import io.skep.testbed.EngineTest;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Many things give the exit code 137. The agent tells them apart, and leaves Swarm's error. */
@EngineTest
final class EndingsTest {
  private static final ActorTestKit KIT = ActorTestKit.create();
  private static final String EXIT_137 = "task: non-zero exit (137)";

  @TempDir private Path folder;

  @AfterAll
  static void stop() {
    KIT.shutdownTestKit();
  }

  private static AssignedTask shell(String id, String script, String more) {
    return Tasks.of(
        id,
        "{\"Image\":\"alpine\",\"Args\":[\"sh\",\"-c\",\"%s\"],\"StopGracePeriod\":1000000%s}"
            .formatted(script, more));
  }

  @Test
  void theStatusSaysWhatHasEndedTheContainer(EngineHost host) throws IOException {
    AssignedTask itself = shell("itself", "exit 137", "");
    AssignedTask killed = shell("killed", "sleep 1d", "");
    AssignedTask removed = shell("removed", "sleep 1d", "");
    AssignedTask stopped =
        shell(
            "stopped",
            "trap 'exit 0' WINCH; touch /up; sleep 1d & wait",
            ",\"StopSignal\":\"SIGWINCH\"");
    AssignedTask sick =
        shell(
            "sick",
            "sleep 1d",
            ",\"Healthcheck\":{\"Test\":[\"CMD\",\"false\"],\"Interval\":100000000,\"Retries\":1}");
    AssignedTask greedy =
        Tasks.of(
            "greedy",
            """
            {"ContainerSpec":{"Image":"alpine","Args":["sh","-c",
               "head -c 200000000 /dev/zero | tail; sleep 1; exit 137"]},
             "Resources":{"Limits":{"MemoryBytes":33554432}}}
            """,
            List.of());
    try (DockerEngine engine = new DockerEngine(host.engineUri());
        TestDispatcher desk =
            new TestDispatcher(
                KIT, engine, folder, InstantSource.system(), AgentSettings.defaults())) {
      desk.open(itself, killed, removed, stopped, sick, greedy);
      List.of(killed, removed, stopped).forEach(task -> desk.until(task, RUNNING));
      host.docker().ok("kill", killed.name());
      host.docker().ok("rm", "-f", removed.name());
      host.docker().ok("exec", stopped.name(), "sh", "-c", "until [ -e /up ]; do sleep 0.1; done");
      host.docker().ok("stop", stopped.name());

      assertEnded(desk.until(itself, FAILED), EXIT_137, null);
      assertEnded(desk.until(killed, FAILED), EXIT_137, new Ending(Kind.KILLED, 9, null));
      assertEnded(
          desk.until(greedy, FAILED), EXIT_137, new Ending(Kind.OUT_OF_MEMORY, null, 32L << 20));
      assertEnded(
          desk.until(stopped, FAILED),
          "task: ended from outside",
          new Ending(Kind.STOPPED, 28, null));
      assertThat(desk.until(removed, FAILED).ending().kind()).isIn(Kind.KILLED, Kind.REMOVED);
      assertThat(desk.until(sick, FAILED).ending()).isEqualTo(Ending.of(Kind.UNHEALTHY));
    } finally {
      host.removeContainers();
    }
  }

  private static void assertEnded(TaskStatus status, String error, Ending ending) {
    assertThat(status.err()).isEqualTo(error);
    assertThat(status.ending()).isEqualTo(ending);
  }
}
