package io.skep.entity.move;

/** The commands of a move. */
public sealed interface MoveCommand {
  /** Starts it. */
  record StartMove(MoveSpec spec) implements MoveCommand {}

  /** Ends a phase, unless the move is in another one by now. */
  record FinishPhase(MoveEvent.Step step) implements MoveCommand {}

  /** Ends it in a restored swarm. */
  record ForgetMove() implements MoveCommand {}

  /** Gives up what has not moved yet. */
  record AbandonMove(String reason) implements MoveCommand {}
}
