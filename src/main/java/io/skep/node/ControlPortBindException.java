package io.skep.node;

import java.net.InetSocketAddress;
import java.util.Locale;

/**
 * Thrown when the control port cannot be opened. Uses Swarm's message, since scripts and test
 * suites look for it to detect that the port is in use.
 */
public final class ControlPortBindException extends RuntimeException {
  public ControlPortBindException(
      String listenAddress, InetSocketAddress bindAddress, Throwable cause) {
    super(
        "manager stopped: failed to listen on remote API address: listen tcp "
            + listenAddress
            + ": bind: "
            + reason(bindAddress, cause),
        cause);
  }

  private static String reason(InetSocketAddress bindAddress, Throwable failure) {
    Throwable root = failure;
    while (root.getCause() != null) {
      root = root.getCause();
    }
    String message = String.valueOf(root.getMessage());
    return message.replace("[" + bindAddress + "] ", "").toLowerCase(Locale.ROOT);
  }
}
