package io.skep.access;

/** The HTTP status and message that refuse a request. Uses SwarmKit's message if there is one. */
public record Denial(int status, String message) {
  public static final Denial NO_CERTIFICATE =
      new Denial(
          401, "rpc error: code = Unauthenticated desc = a certificate of this swarm is needed");
  static final Denial NOT_A_MEMBER =
      new Denial(
          403,
          "rpc error: code = PermissionDenied desc = Permission denied: node is not part of the"
              + " swarm");
  static final Denial NOT_A_MANAGER =
      new Denial(
          403,
          "rpc error: code = PermissionDenied desc = Permission denied: remote certificate not"
              + " authorized as swarm-manager");
  static final Denial NOT_A_CLIENT =
      new Denial(403, "only clients of the Docker API and managers may send this request");
}
