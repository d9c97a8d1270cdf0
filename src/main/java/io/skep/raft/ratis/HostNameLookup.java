package io.skep.raft.ratis;

/**
 * Triggers Ratis's one-time lookup of this host's name in advance. Ratis needs the name for its
 * lock file. If no name server responds, the lookup takes ten seconds or more, which must not delay
 * a node's join or promotion.
 */
public final class HostNameLookup {
  private HostNameLookup() {}

  /** Starts the lookup in the background, by initializing the Ratis class that performs it. */
  public static void start() {
    Thread.ofPlatform().daemon().name("skep-host-name").start(HostNameLookup::run);
  }

  private static void run() {
    try {
      Class.forName("org.apache.ratis.server.storage.RaftStorageDirectoryImpl");
    } catch (ClassNotFoundException e) {
      throw new IllegalStateException(e);
    }
  }
}
