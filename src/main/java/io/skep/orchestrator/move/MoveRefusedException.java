package io.skep.orchestrator.move;

/** Thrown if a request to move local volumes to another node selects none, or immovable ones. */
public final class MoveRefusedException extends RuntimeException {
  private final boolean invalidSlot;

  MoveRefusedException(String message) {
    this(message, false);
  }

  MoveRefusedException(String message, boolean invalidSlot) {
    super(message);
    this.invalidSlot = invalidSlot;
  }

  /** Whether the request names a wrong slot (replica); else it conflicts with the swarm state. */
  public boolean isInvalidSlot() {
    return invalidSlot;
  }
}
