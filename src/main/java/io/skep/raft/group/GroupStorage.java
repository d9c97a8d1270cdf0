package io.skep.raft.group;

import io.skep.files.Directories;
import io.skep.raft.GroupConfig;
import io.skep.raft.ratis.ForcedConfiguration;
import io.skep.raft.ratis.LogCorruptException;
import io.skep.raft.ratis.LogInspection;
import io.skep.raft.ratis.RaftMetadataFiles;
import java.io.FileInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.RaftPeer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks, repairs and creates the files of a Raft member before Ratis opens them. */
public final class GroupStorage {
  private static final Logger LOG = LoggerFactory.getLogger(GroupStorage.class);

  private final Path groupDir;
  private final boolean known;

  private GroupStorage(Path groupDir, boolean known) {
    this.groupDir = groupDir;
    this.known = known;
  }

  /**
   * Checks the log against the state machine, removes the remains of an interrupted first start,
   * and, if requested, makes this member the only one of its group.
   *
   * @throws LogCorruptException if the log is damaged; nothing is changed then
   */
  public static GroupStorage prepare(GroupConfig config, ManagerGroup.Held held)
      throws IOException {
    Files.createDirectories(config.dir());
    var current = config.groupDir().resolve("current");
    boolean known = Files.exists(RaftMetadataFiles.meta(current));
    new RaftMetadataFiles(current).mend(held.term(), config.self());
    var log = LogInspection.inspect(current);
    requireNoGap(current, log, held);
    if (!known) {
      removeUnfinished(config.groupDir(), log);
    }
    if (config.start() == GroupConfig.Start.FORCE_NEW_GROUP) {
      if (!known) {
        throw new IOException(
            config.groupDir() + " has no group (expected: the one to force anew)");
      }
      ForcedConfiguration.write(
          RaftPeer.newBuilder().setId(config.self()).setAddress(config.advertised()).build(),
          current,
          log,
          held.checkpoint());
      LOG.warn(
          "{} is the only manager from now on; the other old managers must never start again",
          config.self());
    }
    return new GroupStorage(config.groupDir(), known);
  }

  /**
   * Creates the files of a single-member group whose state machine starts from a checkpoint.
   *
   * @param groupDir see {@link GroupConfig#groupDir}
   * @param address host and port of the member, for others that join later
   * @param term the latest term in the checkpoint (Raft snapshot); the group begins with a higher
   *     one
   * @param checkpoint the Raft index of the checkpoint; the log begins after it
   */
  public static void create(Path groupDir, String self, String address, long term, long checkpoint)
      throws IOException {
    var current = Files.createDirectories(groupDir.resolve("current"));
    RaftMetadataFiles.replace(RaftMetadataFiles.meta(current), RaftMetadataFiles.text(term, ""));
    ForcedConfiguration.write(
        RaftPeer.newBuilder().setId(self).setAddress(address).build(),
        current,
        LogInspection.inspect(current),
        checkpoint);
  }

  /** Whether the directory already belonged to a group before this start. */
  public boolean isKnown() {
    return known;
  }

  /** Whether this is certainly the only member, so that elections need not wait for others. */
  public boolean isSole(GroupConfig config) throws IOException {
    return switch (config.start()) {
      case FORCE_NEW_GROUP -> true;
      case JOIN -> false;
      case FOUND -> config.listen().isEmpty() || members(groupDir) <= 1;
    };
  }

  /** The number of members in the configuration that Ratis stored last; 0 if there is none. */
  public static int members(Path groupDir) throws IOException {
    var noted = groupDir.resolve("current/raft-meta.conf");
    if (!Files.exists(noted)) {
      return 0;
    }
    try (var in = new FileInputStream(noted.toFile())) {
      return LogEntryProto.parseFrom(in).getConfigurationEntry().getPeersCount();
    }
  }

  private static void requireNoGap(Path current, LogInspection.Extent log, ManagerGroup.Held held) {
    if (log.first() > Math.max(held.applied(), held.checkpoint()) + 1) {
      throw new LogCorruptException(
          current,
          0,
          "the log begins at entry " + log.first() + " but the store ends at " + held.applied());
    }
    if (Math.max(log.next() - 1, held.checkpoint()) < held.applied()) {
      throw new LogCorruptException(
          current,
          0,
          "the log ends before entry " + log.next() + " but the store holds " + held.applied());
    }
  }

  /** Removes the remains of a first start that was interrupted before it wrote any entry. */
  private static void removeUnfinished(Path groupDir, LogInspection.Extent log) throws IOException {
    if (log.next() > 0) {
      throw new LogCorruptException(
          groupDir.resolve("current/raft-meta"), 0, "the file is missing but there is a log");
    }
    Directories.delete(groupDir);
  }
}
