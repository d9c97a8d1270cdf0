package io.skep.raft.ratis;

/**
 * Ratis looks up this host's name once, for the text of its lock file. If no name server answers,
 * that takes ten seconds or more, for which a join or a promotion must not wait.
 */
public final class HostNameLookup {
  private HostNameLookup() {}

  /** Has it done in the background. */
  public static void begin() {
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
