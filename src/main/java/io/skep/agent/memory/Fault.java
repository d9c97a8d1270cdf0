package io.skep.agent.memory;

/** Faults that can be injected into a call to the in-memory simulation of the Docker Engine. */
public enum Fault {
  /** The request is lost: the engine does nothing, and the call fails. */
  NOT_HEARD,
  /** The engine carries out the call, but its response is lost. */
  ANSWER_LOST,
  /** The engine does nothing and does not respond until the call is interrupted. */
  HANGS
}
