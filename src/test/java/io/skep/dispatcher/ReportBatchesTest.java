package io.skep.dispatcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.model.NodeId;
import io.skep.model.TaskId;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.TaskStatus;
import io.skep.protocol.TaskReport;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Reports are stored together, with the same events as one by one. */
final class ReportBatchesTest {
  private static final NodeId NODE = new NodeId("n1");

  private static TaskReport report(String task, TaskState state, long cause) {
    return new TaskReport(
        new TaskId(task), new TaskStatus(Instant.EPOCH, state, "", null, null, null), cause);
  }

  @Test
  void aRunEndsWhereTheCauseChanges() {
    TaskReport a1 = report("a", TaskState.ACCEPTED, 1);
    TaskReport b1 = report("b", TaskState.ACCEPTED, 1);
    TaskReport a2 = report("a", TaskState.RUNNING, 1);
    TaskReport a3 = report("a", TaskState.SHUTDOWN, 2);

    assertThat(ReportBatches.of(List.of(a1, b1, a2, a3)))
        .containsExactly(List.of(a1, a2), List.of(b1), List.of(a3));
  }

  @Test
  void anyRunGivesTheEventsOfItsSingleReports() {
    Random random = new Random(1);
    List<TaskState> states = List.of(TaskState.values());
    for (int i = 0; i < 200; i++) {
      List<TaskReport> reports =
          random.ints(12, 0, states.size()).mapToObj(at -> report("t", states.get(at), 1)).toList();

      assertThat(events(ReportBatches.of(reports)))
          .isEqualTo(events(reports.stream().map(List::of).toList()));
    }
  }

  private static List<Object> events(List<List<TaskReport>> runs) {
    FedSwarm swarm = new FedSwarm("n1");
    swarm.service("web", 0, List.of());
    swarm.task("t", "web", "n1");
    swarm.send();
    runs.forEach(run -> swarm.in(world -> world.task("t", ReportBatches.command(NODE, run))));
    return swarm.unsent().stream().<Object>map(event -> event.recorded().event()).toList();
  }
}
