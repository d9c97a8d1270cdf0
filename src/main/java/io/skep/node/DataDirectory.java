package io.skep.node;

import io.skep.external.files.Directories;
import io.skep.journal.SwarmJournal;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The daemon's data directory. A file lock, which the operating system releases when the process
 * ends, keeps a second daemon out.
 *
 * <p>{@code skep.lock} contains the process id of the owner, {@code swarm/} the data of the current
 * swarm, and {@code left/} the data of swarms that this node has left, including their journals.
 */
public final class DataDirectory implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(DataDirectory.class);

  private final Path root;
  private final FileChannel lockFile;

  private DataDirectory(Path root, FileChannel lockFile) {
    this.root = root;
    this.lockFile = lockFile;
  }

  /**
   * Creates and locks the directory, and restores a damaged {@code state.json} (the node's swarm
   * membership) from its spare copy. Throws {@link StartupException} if another daemon uses the
   * directory, or it is not writable.
   */
  public static DataDirectory lock(Path root) {
    try {
      if (isOnReadOnlyDisk(root.resolve("skep.lock"))) {
        return lockReadOnly(root);
      }
      Files.createDirectories(
          root, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
      FileChannel file =
          FileChannel.open(
              root.resolve("skep.lock"),
              StandardOpenOption.CREATE,
              StandardOpenOption.READ,
              StandardOpenOption.WRITE);
      if (tryLock(file) == null) {
        String holder = Files.readString(root.resolve("skep.lock")).trim();
        file.close();
        throw new StartupException(
            "data directory " + root + " is in use by another daemon (pid " + holder + ")");
      }
      writePid(file);
      DataDirectory data = new DataDirectory(root, file);
      SwarmStateCopy.repair(data.swarmDir());
      return data;
    } catch (IOException e) {
      throw new StartupException("data directory " + root + ": " + e, e);
    }
  }

  /**
   * Tries to open the file for writing, because a failed ext4 disk still reports it as writable.
   * Missing permissions do not count, because they are an installation mistake.
   */
  private static boolean isOnReadOnlyDisk(Path file) throws IOException {
    try (FileChannel _ = FileChannel.open(file, StandardOpenOption.WRITE)) {
      return false;
    } catch (AccessDeniedException | NoSuchFileException e) {
      return false;
    } catch (FileSystemException e) {
      return Files.isRegularFile(file);
    }
  }

  /**
   * Takes a shared lock, the only kind possible on a read-only disk; it still keeps out a daemon
   * that could write. A worker must start on such a disk, to stop its tasks and report the problem.
   */
  private static DataDirectory lockReadOnly(Path root) throws IOException {
    FileChannel file = FileChannel.open(root.resolve("skep.lock"), StandardOpenOption.READ);
    if (file.tryLock(0, Long.MAX_VALUE, true) == null) {
      file.close();
      throw new StartupException("data directory " + root + " is in use by another daemon");
    }
    return new DataDirectory(root, file);
  }

  /** Overwrites the old pid in place, which works on a full disk. The lock holds without it. */
  private static void writePid(FileChannel file) {
    byte[] pid = Long.toString(ProcessHandle.current().pid()).getBytes(StandardCharsets.UTF_8);
    try {
      file.write(ByteBuffer.wrap(pid), 0);
      file.truncate(pid.length);
    } catch (IOException e) {
      LOG.warn("cannot write the process id to skep.lock: {}", e.getMessage());
    }
  }

  private static @Nullable FileLock tryLock(FileChannel file) throws IOException {
    try {
      return file.tryLock();
    } catch (OverlappingFileLockException heldHere) {
      return null;
    }
  }

  public Path swarmDir() {
    return root.resolve("swarm");
  }

  /** Moves a former swarm's data to {@code left/}, without the files that reserve disk space. */
  public void archiveLeftSwarm(String name, Instant now) throws IOException {
    Directories.delete(
        JournalLocation.journalDir(swarmDir()).resolve(SwarmJournal.RESERVE_DIRECTORY));
    Path left = Files.createDirectories(root.resolve("left"));
    Path target = left.resolve(name + "-" + now.toEpochMilli());
    Directories.move(swarmDir(), target);
  }

  /**
   * Deletes what an interrupted {@code swarm init} has left behind. Throws {@link StartupException}
   * if the swarm was complete, and only its state file is gone.
   */
  public void dropUnfinishedSwarm() throws IOException {
    if (hasAgentRun(swarmDir()) && !SwarmState.existsIn(swarmDir())) {
      throw DamagedFiles.error(swarmDir(), swarmDir().resolve(SwarmState.FILE), "it is missing");
    }
    Directories.delete(swarmDir());
  }

  /** Whether the node has run in this swarm: its agent has stored a leader's Raft term. */
  static boolean hasAgentRun(Path swarm) {
    return Files.exists(swarm.resolve("agent/term"));
  }

  @Override
  public void close() throws IOException {
    lockFile.close();
  }
}
