package io.skep.daemon;

import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Notifies systemd, if systemd started the daemon. */
final class ServiceManager {
  private static final Logger LOG = LoggerFactory.getLogger(ServiceManager.class);

  private ServiceManager() {}

  /** Runs {@code systemd-notify}, because Java has no Unix datagram sockets. */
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
