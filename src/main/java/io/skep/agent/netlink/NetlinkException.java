package io.skep.agent.netlink;

import java.io.IOException;
import java.util.Map;

/** The kernel has rejected a netlink request. */
final class NetlinkException extends IOException {
  private static final int NO_ENTRY = 2;
  private static final int NO_ROUTE = 3;

  private static final int NO_DEVICE = 19;
  private static final int NO_ADDRESS = 99;

  private static final Map<Integer, String> WORDS =
      Map.of(
          1,
          "operation not permitted",
          17,
          "it exists already",
          NO_DEVICE,
          "no such device",
          22,
          "invalid argument",
          95,
          "the kernel does not support it",
          98,
          "address already in use",
          100,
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
