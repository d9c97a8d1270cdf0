package io.skep.testbed.csi;

import io.grpc.Status;

/** An error for the caller. It is a violation if a correct orchestrator would not have asked. */
final class Refusal extends RuntimeException {

  private final Status.Code code;
  private final boolean violation;

  private Refusal(Status.Code code, String message, boolean violation) {
    super(message);
    this.code = code;
    this.violation = violation;
  }

  static Refusal error(Status.Code code, String message) {
    return new Refusal(code, message, false);
  }

  static Refusal violation(Status.Code code, String message) {
    return new Refusal(code, message, true);
  }

  static Refusal outOfOrder(String message) {
    return violation(Status.Code.FAILED_PRECONDITION, message);
  }

  static Refusal invalid(String message) {
    return violation(Status.Code.INVALID_ARGUMENT, message);
  }

  boolean isViolation() {
    return violation;
  }

  Status status() {
    return code.toStatus().withDescription(getMessage());
  }
}
