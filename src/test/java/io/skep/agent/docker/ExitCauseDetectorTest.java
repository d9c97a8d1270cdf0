package io.skep.agent.docker;

import static io.skep.model.spec.TaskState.FAILED;
import static io.skep.model.spec.TaskState.RUNNING;
import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.agent.Tasks;
import io.skep.agent.host.TestDispatcher;
import io.skep.daemon.settings.DefaultSettings;
import io.skep.model.spec.Ending;
import io.skep.model.spec.Ending.Kind;
import io.skep.model.spec.TaskStatus;
import io.skep.protocol.AssignedTask;
import io.skep.protocol.TaskOutput.Line;
import io.skep.testbed.EngineHost;
import io.skep.testbed.EngineTest;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Many things give the exit code 137. The agent tells them apart, and leaves Swarm's error. */
@EngineTest
final class ExitCauseDetectorTest {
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
                KIT, engine, folder, InstantSource.system(), DefaultSettings.agent())) {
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

  /** The engine refuses a time that is before the container's start, and waits for a later one. */
  @Test
  void anEndIsFoundWhateverTheClockShows(EngineHost host) throws IOException {
    try (EngineApi api = new EngineApi(host.engineUri())) {
      host.docker().ok("run", "--name", "done", "alpine", "true");
      host.docker().ok("run", "-d", "--name", "killed", "alpine", "sleep", "1d");
      host.docker().ok("kill", "killed");
      for (int minutes : new int[] {-30, 30}) {
        ExitCauseDetector endings =
            new ExitCauseDetector(
                api, InstantSource.offset(InstantSource.system(), Duration.ofMinutes(minutes)));
        assertThat(endings.detect(api.find("/containers/done/json").orElseThrow())).isEmpty();
        assertThat(
                endings.detect(api.find("/containers/killed/json").orElseThrow()).map(Ending::kind))
            .contains(Kind.KILLED);
      }
    } finally {
      host.removeContainers();
    }
  }

  @Test
  void theLastOutputIsReadFromAnyContainerAndOutlivesIt(EngineHost host) throws IOException {
    AssignedTask many =
        shell("many", "seq 200; head -c 100000 /dev/zero | tr -c x x; echo; echo end; exit 1", "");
    AssignedTask terminal = shell("terminal", "echo one; echo two >&2; exit 1", ",\"TTY\":true");
    AssignedTask broken = Tasks.of("broken", "{\"Image\":\"alpine\",\"Command\":[\"/nowhere\"]}");
    AssignedTask sick =
        shell(
            "ill",
            "echo oops >&2; sleep 1d",
            """
            ,"Healthcheck":{"Test":["CMD-SHELL","echo no database; exit 1"],
              "Interval":300000000,"Retries":2}
            """);
    AssignedTask mute =
        Tasks.of(
            "mute",
            """
            {"ContainerSpec":{"Image":"alpine","Args":["sh","-c","echo lost; exit 1"]},
             "LogDriver":{"Name":"none"}}
            """,
            List.of());
    try (DockerEngine engine = new DockerEngine(host.engineUri());
        TestDispatcher desk =
            new TestDispatcher(
                KIT, engine, folder, InstantSource.system(), DefaultSettings.agent())) {
      desk.open(many, terminal, broken, sick, mute);
      List.of(many, terminal, broken, sick, mute).forEach(task -> desk.until(task, FAILED));
      desk.drop(many.id());
      await().until(() -> engine.inspect(many.name()).isEmpty());

      assertThat(desk.output(many).lines())
          .extracting(Line::text)
          .endsWith("199", "200", "x".repeat(999) + "…", "end");
      assertThat(desk.output(many).cut()).isTrue();
      assertThat(desk.output(terminal).lines())
          .extracting(Line::text)
          .containsExactly("one", "two");
      assertThat(desk.output(broken).note()).isEqualTo("its container did not start");
      assertThat(desk.output(sick).healthCheck()).isEqualTo("no database");
      assertThat(desk.output(sick).lines()).allMatch(Line::stderr);
      assertThat(desk.output(mute).note()).isEqualTo("the log driver none gave no lines");
    } finally {
      host.removeContainers();
    }
  }

  private static void assertEnded(TaskStatus status, String error, Ending ending) {
    assertThat(status.err()).isEqualTo(error);
    if (ending == null) {
      assertThat(status.ending()).isNull();
      return;
    }
    assertThat(status.ending()).isEqualTo(ending.withTime(status.ending().at()));
    assertThat(status.ending().at()).isBeforeOrEqualTo(status.timestamp());
  }
}
