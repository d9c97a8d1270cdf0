package io.skep.orchestrator.move;

/** Thrown if a request for a move selects no data, or data that cannot move. */
public final class MoveRefusedException extends RuntimeException {
  private final boolean invalidSlot;

  MoveRefusedException(String message) {
    this(message, false);
  }

  MoveRefusedException(String message, boolean invalidSlot) {
    super(message);
    this.invalidSlot = invalidSlot;
  }

  /** Whether the request names a wrong slot; otherwise it conflicts with the swarm's state. */
  public boolean isInvalidSlot() {
    return invalidSlot;
  }
}
