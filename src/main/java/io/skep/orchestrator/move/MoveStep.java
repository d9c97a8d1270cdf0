package io.skep.orchestrator.move;

import io.skep.entity.move.MoveCommand;
import io.skep.entity.node.NodeCommand;
import io.skep.model.NodeId;

/**
 * The leader's next action in a move of local volumes from a source node to a target node. A move
 * consists of parts (sets of volumes that move together), which are copied one after another.
 */
public sealed interface MoveStep {
  /** Do nothing until the swarm state changes. */
  record Wait(String why) implements MoveStep {}

  record SendCommand(MoveCommand command) implements MoveStep {}

  /** Copy the current part while its tasks run; a {@code finalPass} runs after they stop. */
  record Copy(boolean finalPass) implements MoveStep {}

  /** Tell the target node to rename its copies to the volumes' real names. */
  record RenameCopies(NodeId node) implements MoveStep {}

  /** Tell the source node to keep its old copies of a moved part under other names. */
  record RenameOldCopies(NodeId node, int part) implements MoveStep {}

  /** Tell the target node to delete its copies, because the move was aborted. */
  record DeleteCopies(NodeId node) implements MoveStep {}

  /** Drain the source node. */
  record Drain(NodeCommand.UpdateNode update) implements MoveStep {}
}
