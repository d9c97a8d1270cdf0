package io.skep.audit.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.audit.history.ViewDiff.Change;
import io.skep.audit.history.ViewDiff.How;
import io.skep.entity.node.NodeCommand.JoinNode;
import io.skep.entity.node.NodeCommand.SetNodeStatus;
import io.skep.entity.node.NodeState;
import io.skep.entity.node.NodeStatus;
import io.skep.entity.service.ServiceCommand.CreateService;
import io.skep.entity.service.ServiceCommand.RemoveService;
import io.skep.entity.service.ServiceCommand.UpdateService;
import io.skep.entity.task.TaskCommand.CreateTask;
import io.skep.entity.task.TaskCommand.SetDesiredState;
import io.skep.entity.task.TaskEvent.TaskCreated;
import io.skep.model.NodeId;
import io.skep.model.ServiceId;
import io.skep.model.spec.TaskState;
import io.skep.state.SwarmView;
import io.skep.state.World;
import io.skep.testdata.Specs;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class ViewDiffTest {
  private final World world = new World();

  private void run(String id, String node) {
    world.task(
        id,
        new CreateTask(
            new TaskCreated(
                new ServiceId("s1"),
                "web",
                Map.of(),
                1,
                new NodeId(node),
                1,
                Specs.task("alpine"),
                null,
                TaskState.RUNNING,
                null,
                null)));
  }

  @Test
  void whatDiffersIsNamedAndNothingElse() {
    world
        .node("n1", new JoinNode(Specs.node("active"), null, status(NodeState.READY), null))
        .service("s1", new CreateService(Specs.service("web", 1)))
        .service("s2", new CreateService(Specs.service("same", 1)))
        .service("s3", new CreateService(Specs.service("old", 1)));
    run("t1", "n1");
    SwarmView before = world.view();
    assertThat(ViewDiff.of(before, world.view())).isEmpty();

    world
        .node("n1", new SetNodeStatus(status(NodeState.DOWN)))
        .service("s1", new UpdateService(Specs.service("web", 2), 1))
        .service("s3", new RemoveService())
        .service("s4", new CreateService(Specs.service("new", 1)))
        .task("t1", new SetDesiredState(TaskState.SHUTDOWN));
    run("t2", "n2");

    List<Change> changes = ViewDiff.of(before, world.view());
    assertThat(changes)
        .extracting(change -> change.kind() + " " + change.name() + " " + change.summary())
        .containsExactly(
            "node n1 state ready -> down",
            "service new ",
            "service old ",
            "service web replicas 1 -> 2",
            "task web.1 pending on n1 -> pending on n2, another task");
    assertThat(changes)
        .extracting(Change::how)
        .containsExactly(How.CHANGED, How.ADDED, How.REMOVED, How.CHANGED, How.CHANGED);
    assertThat(changes.getLast().relatedIds()).isEqualTo(Set.of("s1", "n1", "n2"));
  }

  private static NodeStatus status(NodeState state) {
    return new NodeStatus(state, null, null);
  }
}
