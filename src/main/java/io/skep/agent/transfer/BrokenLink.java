package io.skep.agent.transfer;

import java.io.IOException;

/** The connection to the other node failed; the data and the local disk are not at fault. */
final class BrokenLink extends IOException {
  BrokenLink(String message) {
    super(message);
  }

  BrokenLink(IOException cause) {
    super("the connection between the nodes broke off: " + cause.getMessage(), cause);
  }

  /** Whether the failure, or any of its causes, is of this type. */
  static boolean isCauseOf(Throwable failure) {
    return failure instanceof BrokenLink
        || (failure.getCause() != null && isCauseOf(failure.getCause()));
  }
}
