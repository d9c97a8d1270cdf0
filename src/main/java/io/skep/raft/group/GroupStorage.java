package io.skep.raft.group;

import io.skep.external.files.Directories;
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
  private final boolean initialized;

  private GroupStorage(Path groupDir, boolean initialized) {
    this.groupDir = groupDir;
    this.initialized = initialized;
  }

  /**
   * Checks the log against the state machine, removes the remains of an interrupted first start,
   * and, if requested, makes this member the only one of its group. If the log is damaged, throws
   * {@link LogCorruptException} and leaves the log as it is.
   */
  public static GroupStorage prepare(GroupConfig config, ManagerGroup.StateMachineProgress progress)
      throws IOException {
    Files.createDirectories(config.dir());
    var currentDir = config.groupDir().resolve("current");
    boolean initialized = Files.exists(RaftMetadataFiles.metaFile(currentDir));
    new RaftMetadataFiles(currentDir).repair(progress.term(), config.self());
    var log = LogInspection.inspect(currentDir);
    requireNoGap(currentDir, log, progress);
    if (!initialized) {
      removeUnfinished(config.groupDir(), log);
    }
    if (config.start() == GroupConfig.Start.FORCE_NEW_GROUP) {
      if (!initialized) {
        throw new IOException(
            config.groupDir() + " has no group (expected: the one to force anew)");
      }
      ForcedConfiguration.write(
          RaftPeer.newBuilder().setId(config.self()).setAddress(config.advertisedAddress()).build(),
          currentDir,
          log,
          progress.checkpoint());
      LOG.warn(
          "{} is the only manager from now on; the other old managers must never start again",
          config.self());
    }
    return new GroupStorage(config.groupDir(), initialized);
  }

  /**
   * Creates the files of a single-member group whose state machine starts from a checkpoint (a Raft
   * snapshot). The log begins after the Raft index {@code checkpoint}, with a term above {@code
   * term}. {@code address} is the member's host and port, for others that join later.
   */
  public static void create(
      Path groupDir, String selfId, String address, long term, long checkpoint) throws IOException {
    var currentDir = Files.createDirectories(groupDir.resolve("current"));
    RaftMetadataFiles.replace(
        RaftMetadataFiles.metaFile(currentDir), RaftMetadataFiles.encodeMeta(term, ""));
    ForcedConfiguration.write(
        RaftPeer.newBuilder().setId(selfId).setAddress(address).build(),
        currentDir,
        LogInspection.inspect(currentDir),
        checkpoint);
  }

  /** Whether the directory already belonged to a group before this start. */
  public boolean isInitialized() {
    return initialized;
  }

  /** Whether this is certainly the only member, so that elections need not wait for others. */
  public boolean isSoleMember(GroupConfig config) throws IOException {
    return switch (config.start()) {
      case FORCE_NEW_GROUP -> true;
      case JOIN -> false;
      case FOUND -> config.listen().isEmpty() || memberCount(groupDir) <= 1; // FOUND: create one
    };
  }

  /** The number of members in the configuration that Ratis stored last; 0 if there is none. */
  public static int memberCount(Path groupDir) throws IOException {
    var configurationFile = groupDir.resolve("current/raft-meta.conf");
    if (!Files.exists(configurationFile)) {
      return 0;
    }
    try (var in = new FileInputStream(configurationFile.toFile())) {
      return LogEntryProto.parseFrom(in).getConfigurationEntry().getPeersCount();
    }
  }

  private static void requireNoGap(
      Path currentDir, LogInspection.Extent log, ManagerGroup.StateMachineProgress progress) {
    if (log.first() > Math.max(progress.applied(), progress.checkpoint()) + 1) {
      throw new LogCorruptException(
          currentDir,
          0,
          "the log begins at entry "
              + log.first()
              + " but the store ends at "
              + progress.applied());
    }
    if (Math.max(log.next() - 1, progress.checkpoint()) < progress.applied()) {
      throw new LogCorruptException(
          currentDir,
          0,
          "the log ends before entry " + log.next() + " but the store holds " + progress.applied());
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
