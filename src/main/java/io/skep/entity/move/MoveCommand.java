package io.skep.entity.move;

/** Commands to a move, which transfers local volumes to other nodes. */
public sealed interface MoveCommand {
  record StartMove(MoveSpec spec) implements MoveCommand {}

  /** Ends a phase; has no effect if the move is no longer in that phase. */
  record FinishPhase(MoveEvent.Step step) implements MoveCommand {}

  /** Ends the move as failed after the swarm was restored from a backup. */
  record FailAfterRestore() implements MoveCommand {}

  /** Aborts the move; volumes that have already moved stay on their new nodes. */
  record AbandonMove(String reason) implements MoveCommand {}
}
