package io.skep.diagnosis.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.entity.service.ServiceCommand.CreateService;
import io.skep.entity.task.TaskCommand.AssignTask;
import io.skep.entity.task.TaskCommand.CreateTask;
import io.skep.entity.task.TaskCommand.ReportTaskStatus;
import io.skep.entity.task.TaskEvent.TaskCreated;
import io.skep.model.NodeId;
import io.skep.model.ServiceId;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.TaskStatus;
import io.skep.state.World;
import io.skep.testdata.Life;
import io.skep.testdata.Specs;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tasks that wait for their networks are faults; tasks that wait for anything else are not. */
final class TaskFaultsTest {
  private static final NodeId NODE = new NodeId("n1");

  private final World world = new World().service("s1", new CreateService(Specs.service("web", 4)));

  private void task(int slot, TaskState state, String error) {
    String id = "t" + slot;
    world.task(
        id,
        new CreateTask(
            new TaskCreated(
                new ServiceId("s1"),
                "web",
                Map.of(),
                slot,
                null,
                1,
                Specs.task("app"),
                null,
                TaskState.RUNNING,
                null,
                null)));
    world.task(
        id,
        new AssignTask(
            NODE, status(TaskState.ASSIGNED, null), null, null, null, List.of(), List.of()));
    world.task(id, new ReportTaskStatus(NODE, status(state, error)));
  }

  private static TaskStatus status(TaskState state, String error) {
    return new TaskStatus(Life.START, state, "test", error, null, null);
  }

  @Test
  void tasksWithTheSameReasonAreOneFault() {
    String why = TaskStatus.AWAITS_NETWORKS + "too busy";
    task(1, TaskState.STARTING, why);
    task(2, TaskState.STARTING, why);
    task(3, TaskState.FAILED, why);
    task(4, TaskState.STARTING, null);
    task(5, TaskState.RUNNING, null);
    assertThat(TaskFaults.of(world.view()))
        .containsExactly(
            new NetworkFault("n1", "", "web.1, web.2: " + why, "see the log of its daemon"));
  }
}
