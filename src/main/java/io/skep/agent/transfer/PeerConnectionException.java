package io.skep.agent.transfer;

import java.io.IOException;

/** The connection to the other node failed; the data and the local disk are not at fault. */
final class PeerConnectionException extends IOException {
  PeerConnectionException(String message) {
    super(message);
  }

  PeerConnectionException(IOException cause) {
    super("the connection between the nodes broke off: " + cause.getMessage(), cause);
  }

  /** Whether the failure, or any of its causes, is of this type. */
  static boolean isCauseOf(Throwable failure) {
    return failure instanceof PeerConnectionException
        || (failure.getCause() != null && isCauseOf(failure.getCause()));
  }
}
