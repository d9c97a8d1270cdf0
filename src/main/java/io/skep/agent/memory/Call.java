package io.skep.agent.memory;

/** A call that a fake, in-memory Docker Engine has received, and its target container or image. */
public record Call(Operation operation, String target) {
  public enum Operation {
    PULL,
    CREATE,
    START,
    INSPECT,
    STOP,
    KILL,
    REMOVE,
    LIST
  }
}
