package io.skep.daemon;

import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports to systemd, if that has started the daemon. */
final class ServiceManager {
  private static final Logger LOG = LoggerFactory.getLogger(ServiceManager.class);

  private ServiceManager() {}

  /** Says that the API answers. A program does it, as Java has no datagram sockets of unix. */
  static void ready() throws InterruptedException {
    if (System.getenv("NOTIFY_SOCKET") == null) {
      return;
    }
    try {
      new ProcessBuilder("systemd-notify", "--ready").inheritIO().start().waitFor();
    } catch (IOException e) {
      LOG.warn("could not tell systemd that the daemon is ready: {}", e.getMessage());
    }
  }
}
