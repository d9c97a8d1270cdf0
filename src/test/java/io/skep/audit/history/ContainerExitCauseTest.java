package io.skep.audit.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.entity.access.ContainerEntered;
import io.skep.entity.request.RequestServed;
import io.skep.entity.task.Task;
import io.skep.model.Cause;
import io.skep.model.Meta;
import io.skep.model.NodeId;
import io.skep.model.Principal;
import io.skep.model.Recorded;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.spec.ContainerStatus;
import io.skep.model.spec.Ending;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.TaskStatus;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What {@code skep why} says about the end of a container. */
final class ContainerExitCauseTest {
  private static final Instant END = Instant.parse("2026-12-01T12:00:00Z");
  private static final Ending KILLED = Ending.of(Ending.Kind.KILLED);

  private static final Ending FORCED = new Ending(Ending.Kind.STOPPED, 15, null, END);

  private static List<String> explain(Ending ending, Object... records) {
    return explainAfter(Instant.EPOCH, ending, records);
  }

  private static List<String> explainAfter(Instant horizon, Ending ending, Object... records) {
    TaskState state = ending == null ? TaskState.RUNNING : TaskState.FAILED;
    ContainerStatus exit = FORCED.equals(ending) ? new ContainerStatus("c", 0L, 137L) : null;
    TaskStatus status = new TaskStatus(END, state, null, null, exit, null, ending);
    Task task =
        new Task(
            new ServiceId("s"),
            "web",
            Map.of(),
            1,
            new NodeId("n1"),
            1,
            null,
            null,
            TaskState.RUNNING,
            null,
            null,
            status,
            null,
            null,
            List.of(),
            END,
            END,
            null,
            null,
            false);
    // Written long afterwards, as by a node that had no leader.
    Meta meta = new Meta(END.plusSeconds(3600), Principal.user("alice", 7), Cause.command("r", ""));
    List<LoggedEvent> events =
        Stream.of(records)
            .map(each -> new LoggedEvent(1, "request|task-t", new Recorded<>(meta, each)))
            .toList();
    return ContainerExitCause.explain(
            new DisplayNames(SwarmView.empty()), new TaskId("t"), task, events, horizon)
        .stream()
        .map(CauseReport.Line::text)
        .toList();
  }

  private static RequestServed served(String action, String node, int seconds, int status) {
    return new RequestServed(
        action,
        "container",
        "web.1.t",
        "",
        "t",
        "s",
        "web",
        List.of(),
        node,
        END.plusSeconds(seconds),
        status,
        null);
  }

  private static ContainerEntered kill(String signal, int seconds) {
    return new ContainerEntered(
        "kill",
        "web.1.t",
        "s",
        List.of(signal),
        List.of(),
        "t",
        "n1",
        END.plusSeconds(seconds),
        204);
  }

  @Test
  void aRecordNamesWhoDidItHoweverLateItArrives() {
    assertThat(explain(KILLED, served("stop", "n1", -10, 204), served("remove", "n1", 9, 204)))
        .containsExactly(
            "alice removed the container of t on n1", "alice stopped the container of t on n1");
    assertThat(explain(KILLED, kill("TERM", -3)))
        .containsExactly("alice sent the signal TERM to the container of t on n1");
  }

  @Test
  void nobodyIsBlamedForWhatDidNotEndIt() {
    assertThat(
            explain(
                KILLED,
                kill("HUP", -600),
                served("stop", "n1", -1, 500),
                served("stop", "n2", -1, 204)))
        .singleElement()
        .asString()
        .contains("was killed at the engine itself");
    assertThat(explain(KILLED, served("remove", "n1", 60, 204)).getLast())
        .contains("at the engine itself");
  }

  /** Its agent saw the end an hour later, and a signal from that time has not caused it. */
  @Test
  void theTimeOfTheEngineCounts() {
    assertThat(explain(KILLED.withTime(END.minusSeconds(3600)), served("stop", "n1", -10, 204)))
        .anyMatch(line -> line.contains("was killed at the engine itself"));
    assertThat(explain(KILLED, served("stop", "n1", -10, 204)))
        .containsExactly("alice stopped the container of t on n1");
  }

  /** It once said that nobody had asked Skep for it. */
  @Test
  void aRecordThatTheRetentionMayHaveRemovedIsNotDenied() {
    assertThat(explainAfter(END.plusSeconds(5), KILLED))
        .singleElement()
        .asString()
        .contains("was killed; the retention has removed");
    assertThat(explainAfter(END.minusSeconds(600), KILLED).getFirst()).contains("engine itself");
  }

  @Test
  void aRequestThatTheContainerSurvivedDoesNotHideAKillAtTheEngine() {
    Ending killed = new Ending(Ending.Kind.KILLED, 9, null, END);
    assertThat(explain(killed, kill("HUP", -5)))
        .containsExactly(
            "the container of t on n1 was killed at the engine itself: Skep has no record of a request for it",
            "alice sent the signal HUP to the container of t on n1");
    assertThat(explain(killed, kill("SIGKILL", -1)))
        .containsExactly("alice killed the container of t on n1");

    assertThat(explain(FORCED, kill("TERM", -15)).getFirst()).contains("stopped at the engine");

    assertThat(explain(Ending.of(Ending.Kind.UNHEALTHY), kill("USR2", -5))).isEmpty();

    // The record of the restart is written an hour after END.
    assertThat(explain(killed.withTime(END.plusSeconds(3640)), served("restart", "n1", 3599, 204)))
        .anyMatch(line -> line.contains("killed at the engine itself"));
    assertThat(explain(killed.withTime(END.plusSeconds(3599)), served("restart", "n1", 3500, 204)))
        .containsExactly("alice restarted the container of t on n1");
  }

  @Test
  void theOomKillerIsNamedWithTheLimit() {
    assertThat(explain(new Ending(Ending.Kind.OUT_OF_MEMORY, null, 64L << 20)))
        .singleElement()
        .asString()
        .contains("OOM killer", "64 MiB");
  }

  @Test
  void aPauseCountsUntilItIsEnded() {
    assertThat(explain(null, served("pause", "n1", 1, 204)))
        .containsExactly("alice paused the container of t on n1");
    assertThat(explain(null, served("pause", "n1", 1, 204), served("unpause", "n1", 2, 204)))
        .isEmpty();
  }
}
