package io.skep.agent.transfer;

import java.io.IOException;

/** The connection to the other node has failed, which is no fault of the cargo or of this disk. */
final class BrokenLink extends IOException {
  BrokenLink(String message) {
    super(message);
  }

  BrokenLink(IOException cause) {
    super("the connection between the nodes broke off: " + cause.getMessage(), cause);
  }

  /** Whether this is the failure, or its cause. */
  static boolean explains(Throwable failure) {
    return failure instanceof BrokenLink
        || (failure.getCause() != null && explains(failure.getCause()));
  }
}
