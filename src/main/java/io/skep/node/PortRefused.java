package io.skep.node;

import java.net.InetSocketAddress;
import java.util.Locale;

/**
 * Thrown when the control port cannot be opened. Uses Swarm's message, since scripts and test
 * suites look for it to detect that the port is in use.
 */
public final class PortRefused extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public PortRefused(String asked, InetSocketAddress tried, Throwable cause) {
    super(
        "manager stopped: failed to listen on remote API address: listen tcp "
            + asked
            + ": bind: "
            + reason(tried, cause),
        cause);
  }

  private static String reason(InetSocketAddress tried, Throwable failure) {
    Throwable root = failure;
    while (root.getCause() != null) {
      root = root.getCause();
    }
    String said = String.valueOf(root.getMessage());
    return said.replace("[" + tried + "] ", "").toLowerCase(Locale.ROOT);
  }
}
