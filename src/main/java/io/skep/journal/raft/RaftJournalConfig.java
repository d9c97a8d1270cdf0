package io.skep.journal.raft;

import com.typesafe.config.Config;
import io.skep.journal.PayloadKey;
import io.skep.journal.SwarmJournal;
import io.skep.raft.GroupConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * The settings of the Raft journal. The configurable ones are documented under {@code
 * skep.raft-journal} in {@code reference.conf}.
 *
 * <p>{@link #of} and {@link #standalone} create the settings of a standalone journal, which opens
 * no port. A swarm manager adds {@link #withListen} and {@link #withKey}.
 *
 * @param dir the directory of the log, the store and the keys
 * @param node this manager's name in the Raft group; must not change for a directory
 * @param start whether this manager creates or joins its group
 * @param listen where other managers reach this one; empty for a standalone journal
 * @param key the swarm's encryption key; if empty, the directory gets a key of its own
 * @param hasDiskReserve whether to reserve disk space, which allows a few writes on a full disk
 */
public record RaftJournalConfig(
    Path dir,
    String node,
    GroupConfig.Start start,
    Optional<GroupConfig.Listen> listen,
    Optional<PayloadKey> key,
    Limits limits,
    boolean hasDiskReserve) {

  public RaftJournalConfig {
    if (node.isBlank()) {
      throw new IllegalArgumentException("node: blank (expected: the manager's name)");
    }
  }

  /**
   * Limits of the journal. Writes are refused if the disk has less than {@code minFreeBytes}.
   *
   * @param electionTimeout the minimum time without a message from the leader before an election
   * @param entryBytes the maximum size of a group commit
   * @param waitingBytes the maximum size of all waiting writes
   * @param checkpointBytes how much is logged between two checkpoints (Raft snapshots)
   */
  public record Limits(
      Duration electionTimeout,
      int entryBytes,
      long waitingBytes,
      long checkpointBytes,
      long minFreeBytes) {
    /** The default limits, which are based on measurements. */
    public static final Limits DEFAULT =
        new Limits(Duration.ofMillis(300), 1 << 20, 64L << 20, 32L << 20, 64L << 20);

    public Limits {
      requirePositive("election-timeout", electionTimeout.toMillis());
      requirePositive("entry-bytes", entryBytes);
      requirePositive("waiting-bytes", waitingBytes);
      requirePositive("checkpoint-bytes", checkpointBytes);
      if (minFreeBytes < 0) {
        throw new IllegalArgumentException("min-free-bytes: " + minFreeBytes + " (expected: >= 0)");
      }
    }
  }

  /** Reads the settings of a standalone journal from {@code skep.raft-journal}. */
  public static RaftJournalConfig of(Config raft) {
    var dir = raft.getString("dir");
    if (dir.isBlank()) {
      throw new IllegalArgumentException("skep.raft-journal.dir: blank (expected: a directory)");
    }
    return standalone(
        Path.of(dir),
        raft.getString("node"),
        new Limits(
            raft.getDuration("election-timeout"),
            Math.toIntExact(raft.getBytes("entry-bytes")),
            raft.getBytes("waiting-bytes"),
            raft.getBytes("checkpoint-bytes"),
            raft.getBytes("min-free-bytes")));
  }

  public static RaftJournalConfig standalone(Path dir, String node, Limits limits) {
    return new RaftJournalConfig(
        // FOUND means to create a new Raft group.
        dir, node, GroupConfig.Start.FOUND, Optional.empty(), Optional.empty(), limits, false);
  }

  public RaftJournalConfig withListen(GroupConfig.Listen address, GroupConfig.Start startMode) {
    return new RaftJournalConfig(
        dir, node, startMode, Optional.of(address), key, limits, hasDiskReserve);
  }

  public RaftJournalConfig withKey(PayloadKey swarmKey) {
    return new RaftJournalConfig(
        dir, node, start, listen, Optional.of(swarmKey), limits, hasDiskReserve);
  }

  public RaftJournalConfig withDiskReserve() {
    return new RaftJournalConfig(dir, node, start, listen, key, limits, true);
  }

  Path reserveDir() {
    return dir.resolve(SwarmJournal.RESERVE_DIRECTORY);
  }

  Path storeDir() {
    return dir.resolve("store");
  }

  Path keysDir() {
    return dir.resolve("keys");
  }

  GroupConfig group() {
    return GroupConfig.standalone(dir.resolve("raft").toAbsolutePath(), node)
        .with(start, listen, limits.electionTimeout());
  }

  private static void requirePositive(String key, long value) {
    if (value < 1) {
      throw new IllegalArgumentException(key + ": " + value + " (expected: >= 1)");
    }
  }
}
