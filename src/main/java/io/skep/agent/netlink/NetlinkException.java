package io.skep.agent.netlink;

import java.io.IOException;
import java.util.Map;

/** The kernel has rejected a netlink request. */
final class NetlinkException extends IOException {
  private static final int EPERM = 1;
  private static final int NO_ENTRY = 2;
  private static final int NO_ROUTE = 3;
  private static final int EEXIST = 17;
  private static final int NO_DEVICE = 19;
  private static final int EINVAL = 22;
  private static final int EOPNOTSUPP = 95;
  private static final int EADDRINUSE = 98;
  private static final int NO_ADDRESS = 99;
  private static final int ENETDOWN = 100;

  private static final Map<Integer, String> WORDS =
      Map.of(
          EPERM,
          "operation not permitted",
          EEXIST,
          "it exists already",
          NO_DEVICE,
          "no such device",
          EINVAL,
          "invalid argument",
          EOPNOTSUPP,
          "the kernel does not support it",
          EADDRINUSE,
          "address already in use",
          ENETDOWN,
          "the device is down");

  private final int error;

  /** The reason is the kernel's own error message, and empty if it gave none. */
  NetlinkException(int error, String reason) {
    super(
        (reason.isEmpty() ? WORDS.getOrDefault(error, "the kernel refuses") : reason)
            + " (errno "
            + error
            + ")");
    this.error = error;
  }

  /** Whether the link, route, address or other object of the request does not exist. */
  boolean isAbsent() {
    return error == NO_ENTRY || error == NO_ROUTE || error == NO_DEVICE || error == NO_ADDRESS;
  }
}
