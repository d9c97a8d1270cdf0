package io.skep.model.spec.fault;

import io.skep.model.Rejection;

/**
 * A validation error in a spec, with Docker Swarm's message. {@code byManager} is true if Swarm's
 * managers report it, which adds the gRPC code to the message, and false if dockerd does earlier.
 */
public record SpecFault(boolean byManager, Code code, String message) implements Rejection {
  public static SpecFault ofManager(Code code, String message) {
    return new SpecFault(true, code, message);
  }

  public static SpecFault ofDockerEngine(Code code, String message) {
    return new SpecFault(false, code, message);
  }

  /** An error that the Docker engine finds while it parses the spec. */
  public static SpecFault malformed(String message) {
    return new SpecFault(false, Code.INVALID_ARGUMENT, message);
  }

  /** An error that the managers report as an invalid argument. */
  public static SpecFault invalid(String message) {
    return new SpecFault(true, Code.INVALID_ARGUMENT, message);
  }

  public static SpecFault withoutGrpcCode(String message) {
    return new SpecFault(true, Code.UNKNOWN, message);
  }
}
