package io.skep.agent.memory;

/** A call that an in-memory engine has received, with the container or image that it targets. */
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
