package io.skep.model.spec.fault;

import io.skep.model.Rejection;

/**
 * A fault in a spec, with Swarm's message.
 *
 * @param byManager whether Swarm's managers report it, so that the message includes the gRPC code;
 *     the code is missing for faults that the engine finds itself
 */
public record SpecFault(boolean byManager, Code code, String message) implements Rejection {
  /** A fault that the engine finds when it parses the spec. */
  public static SpecFault unreadable(String message) {
    return new SpecFault(false, Code.INVALID_ARGUMENT, message);
  }

  /** A fault that the managers report as an invalid argument. */
  public static SpecFault invalid(String message) {
    return new SpecFault(true, Code.INVALID_ARGUMENT, message);
  }

  /** A fault that the managers report without a specific code. */
  public static SpecFault unknown(String message) {
    return new SpecFault(true, Code.UNKNOWN, message);
  }
}
