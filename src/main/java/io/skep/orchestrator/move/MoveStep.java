package io.skep.orchestrator.move;

import io.skep.entity.move.MoveCommand;
import io.skep.entity.node.NodeCommand;
import io.skep.model.NodeId;

/** What the leader does next for a move. */
public sealed interface MoveStep {
  /** Nothing, until the view changes. */
  record Wait(String why) implements MoveStep {}

  /** Sends a command to the move. */
  record Tell(MoveCommand command) implements MoveStep {}

  /** Copies the present part: while its tasks run, or for the last time. */
  record Copy(boolean last) implements MoveStep {}

  /** Has this node give its copy the real names. */
  record Adopt(NodeId node) implements MoveStep {}

  /** Has this node keep its copy of a part under other names. */
  record SetAside(NodeId node, int part) implements MoveStep {}

  /** Has this node delete its copy. */
  record Discard(NodeId node) implements MoveStep {}

  /** Drains the old node. */
  record Drain(NodeCommand.UpdateNode update) implements MoveStep {}
}
