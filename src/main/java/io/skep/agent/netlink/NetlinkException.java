package io.skep.agent.netlink;

import java.io.IOException;
import java.util.Map;

/** The kernel has rejected a netlink request. */
final class NetlinkException extends IOException {
  private static final int EPERM = 1;
  private static final int ENOENT = 2;
  private static final int ESRCH = 3;
  private static final int EEXIST = 17;
  private static final int ENODEV = 19;
  private static final int EINVAL = 22;
  private static final int EOPNOTSUPP = 95;
  private static final int EADDRINUSE = 98;
  private static final int EADDRNOTAVAIL = 99;
  private static final int ENETDOWN = 100;

  private static final Map<Integer, String> MESSAGES =
      Map.of(
          EPERM,
          "operation not permitted",
          EEXIST,
          "it exists already",
          ENODEV,
          "no such device",
          EINVAL,
          "invalid argument",
          EOPNOTSUPP,
          "the kernel does not support it",
          EADDRINUSE,
          "address already in use",
          ENETDOWN,
          "the device is down");

  private final int errno;

  /** The reason is the kernel's own error message, and empty if it gave none. */
  NetlinkException(int errno, String reason) {
    super(
        (reason.isEmpty() ? MESSAGES.getOrDefault(errno, "the kernel refuses") : reason)
            + " (errno "
            + errno
            + ")");
    this.errno = errno;
  }

  /** Whether the link, route, address or other object of the request does not exist. */
  boolean isNotFound() {
    return errno == ENOENT || errno == ESRCH || errno == ENODEV || errno == EADDRNOTAVAIL;
  }
}
