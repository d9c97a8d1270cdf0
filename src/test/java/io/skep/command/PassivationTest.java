package io.skep.command;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.entity.CommandResult;
import io.skep.entity.node.NodeCommand;
import io.skep.entity.node.NodeState;
import io.skep.entity.node.NodeStatus;
import io.skep.model.NodeId;
import io.skep.testdata.Specs;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** No command is lost when entities are passivated. */
@Tag("integration")
final class PassivationTest {
  private static final Duration LONG = Duration.ofMinutes(1);

  /** With an idle time of a millisecond, entities stop between and during commands all the time. */
  private final Stage stage = new Stage(Duration.ofMillis(1), 10_000);

  private final EntityCommands commands = stage.commands(LONG);

  @AfterEach
  void close() {
    stage.close();
  }

  @Test
  void noCommandIsLostWhileEntitiesComeAndGo() {
    List<NodeId> nodes = List.of(new NodeId("n1"), new NodeId("n2"), new NodeId("n3"));
    nodes.forEach(node -> assertThat(tell(node, join())).succeedsWithin(LONG));
    int rounds = 300;
    for (int round = 0; round < rounds; round++) {
      List<CompletionStage<CommandResult>> answers = new ArrayList<>();
      for (NodeId node : nodes) {
        answers.add(tell(node, status("a" + round)));
        answers.add(tell(node, status("b" + round)));
      }
      answers.forEach(answer -> assertThat(await(answer)).isEqualTo(new CommandResult.Done(true)));
    }

    assertThat(stage.log()).hasSize(nodes.size() * (1 + 2 * rounds));
    assertThat(stage.view().current().node(nodes.getFirst()).orElseThrow().value().status())
        .isEqualTo(new NodeStatus(NodeState.READY, "b" + (rounds - 1), null));
  }

  private CompletionStage<CommandResult> tell(NodeId node, NodeCommand command) {
    return commands.node(node, command, Stage.meta());
  }

  private static NodeCommand status(String message) {
    return new NodeCommand.SetNodeStatus(new NodeStatus(NodeState.READY, message, null));
  }

  private static NodeCommand join() {
    return new NodeCommand.JoinNode(
        Specs.node("active"), null, new NodeStatus(NodeState.READY, null, null), null);
  }
}
