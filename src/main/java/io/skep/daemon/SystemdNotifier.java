package io.skep.daemon;

import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Notifies systemd, if systemd started the daemon. */
final class SystemdNotifier {
  private static final Logger LOG = LoggerFactory.getLogger(SystemdNotifier.class);

  private SystemdNotifier() {}

  /** Runs {@code systemd-notify}, because Java has no Unix datagram sockets. */
  static void notifyReady() throws InterruptedException {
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
