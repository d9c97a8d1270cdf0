package io.skep.raft;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;

/**
 * The configuration of a manager's Raft member.
 *
 * @param dir the directory of the Raft log; created if missing
 * @param self this manager's name within the group
 * @param listen where other managers reach this one; empty for a group of one, which opens no port
 * @param electionTimeout the minimum time without a message from the leader before an election, at
 *     least 10 ms; the maximum is twice that
 * @param segmentBytes the size of one file of the log; only whole files are purged
 * @param entryBytes the maximum size of an entry
 */
public record GroupConfig(
    Path dir,
    UUID group,
    String self,
    Start start,
    Optional<Listen> listen,
    Duration electionTimeout,
    long segmentBytes,
    int entryBytes) {

  /** The group id of every swarm. Different swarms never connect, so it need not be unique. */
  public static final UUID DEFAULT_GROUP = UUID.fromString("5be9c0de-0000-4000-8000-000000000001");

  private static final int MEBIBYTE = 1 << 20;

  /** The maximum size of an entry in bytes, which all managers of a swarm agree on. */
  public static final int MAX_ENTRY_BYTES = 8 * MEBIBYTE;

  public GroupConfig {
    if (start != Start.FOUND && listen.isEmpty()) {
      throw new IllegalArgumentException(
          "listen: none (expected: an address, as start is " + start + ")");
    }
    if (electionTimeout.toMillis() < 10) {
      throw new IllegalArgumentException(
          "electionTimeout: " + electionTimeout + " (expected: >= 10 ms)");
    }
    if (segmentBytes < MEBIBYTE) {
      throw new IllegalArgumentException("segmentBytes: " + segmentBytes + " (expected: >= 1 MiB)");
    }
    if (entryBytes < 1 || entryBytes > 32 * MEBIBYTE) {
      throw new IllegalArgumentException(
          "entryBytes: " + entryBytes + " (expected: 1 B to 32 MiB)");
    }
  }

  /** How a manager gets its initial group. FOUND and JOIN only apply to a new log. */
  public enum Start {
    /** Founds a new group with this manager as its only member. */
    FOUND,
    /** Waits, without a vote, until the leader of an existing group adds this manager. */
    JOIN,
    /**
     * Makes this manager the only member of its group, after a majority was lost permanently. All
     * entries in its log are kept. The other members of the old group must never be started again.
     */
    FORCE_NEW_GROUP
  }

  /** The Raft server's local address, its {@code host:port} for peers, and its authentication. */
  public record Listen(InetSocketAddress bind, String advertise, TransportSecurity security) {
    public Listen {
      if (bind.getPort() == 0) {
        throw new IllegalArgumentException("bind: " + bind + " (expected: a port)");
      }
      if (!advertise.contains(":")) {
        throw new IllegalArgumentException("advertise: " + advertise + " (expected: host:port)");
      }
    }
  }

  /** A group of one without a port, with the default limits and segments of 4 MiB. */
  public static GroupConfig standalone(Path dir, String self) {
    return new GroupConfig(
        dir,
        DEFAULT_GROUP,
        self,
        Start.FOUND,
        Optional.empty(),
        Duration.ofMillis(300),
        4L * MEBIBYTE,
        MAX_ENTRY_BYTES);
  }

  public GroupConfig with(Start newStart, Optional<Listen> newListen, Duration newTimeout) {
    return new GroupConfig(
        dir, group, self, newStart, newListen, newTimeout, segmentBytes, entryBytes);
  }

  /** The address that other members use; a placeholder if this member opens no port. */
  public String advertisedAddress() {
    return listen.map(Listen::advertise).orElse("127.0.0.1:0");
  }

  /** The directory that Ratis creates for this group. */
  public Path groupDir() {
    return dir.resolve(group.toString());
  }
}
