package io.skep.daemon.swarm;

import io.skep.journal.EventSerializer;
import io.skep.raft.ratis.PeerTls;
import java.lang.management.ManagementFactory;

/** Initializes libraries on a second core while a new manager fetches its keys and opens files. */
final class ManagerPreload {
  private ManagerPreload() {}

  /** Initializes them in the background, in the order in which a starting manager needs them. */
  static void start() {
    Thread.ofPlatform()
        .daemon()
        .name("skep-preload")
        .start(
            () -> {
              PeerTls.loadLibraries();
              var _ = ManagementFactory.getPlatformMBeanServer(); // Ratis registers itself there.
              EventSerializer.prepareReaders();
            });
  }
}
