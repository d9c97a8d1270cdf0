package io.skep.model;

/** A reason for refusing a command. Each entity's package defines its own rejections. */
public interface Rejection {
  /** Returns the kind of refusal, which the API maps to an HTTP status. */
  default Code code() {
    return Code.FAILED_PRECONDITION;
  }

  /** Returns Swarm's message if there is one; otherwise the wrong and the expected value. */
  String message();

  /** The gRPC status codes that Swarm's managers use. */
  enum Code {
    INVALID_ARGUMENT("InvalidArgument"),
    FAILED_PRECONDITION("FailedPrecondition"),
    OUT_OF_RANGE("OutOfRange"),
    NOT_FOUND("NotFound"),
    ALREADY_EXISTS("AlreadyExists"),
    PERMISSION_DENIED("PermissionDenied"),
    UNAUTHENTICATED("Unauthenticated"),
    UNIMPLEMENTED("Unimplemented"),
    UNAVAILABLE("Unavailable"),
    UNKNOWN("Unknown");

    private final String grpcName;

    Code(String grpcName) {
      this.grpcName = grpcName;
    }

    /** Returns the code as gRPC prints it, as in {@code rpc error: code = NotFound desc = …}. */
    public String grpcName() {
      return grpcName;
    }
  }
}
