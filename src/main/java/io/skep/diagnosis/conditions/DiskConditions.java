package io.skep.diagnosis.conditions;

import io.skep.model.spec.node.NodeCondition;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/** Finds a disk of this node that is full or read-only. All methods block. */
final class DiskConditions {
  /** A disk is full below this free space, or below a fiftieth of its size if that is less. */
  private static final long MIN_FREE_BYTES = 16L << 20;

  /** The same limit for inodes; a container needs a few dozen. */
  private static final long MIN_FREE_INODES = 200;

  private static final int MIN_FREE_DIVISOR = 50;
  private static final String PROBE_FILE = "write-probe";
  private static final Path MOUNTS = Path.of("/proc/self/mountinfo");
  private static final int MOUNT_POINT_FIELD = 4;

  /** Since Linux 6.15, ext4 stays "rw" after an error, and adds "emergency_ro" or "shutdown". */
  private static final Set<String> READ_ONLY_OPTIONS = Set.of("ro", "emergency_ro", "shutdown");

  private DiskConditions() {}

  /** Checks Skep's data directory with a test write, the only way to detect a quota. */
  static Optional<NodeCondition> ofDataDirectory(Path directory) {
    String description = "Skep's data directory " + directory;
    Path probe = directory.resolve(PROBE_FILE);
    try {
      Files.write(probe, new byte[1]);
      Files.delete(probe);
    } catch (NoSuchFileException leaving) {
      // The node is leaving its swarm, or a concurrent check deleted the file.
      return Optional.empty();
    } catch (IOException e) {
      String reason =
          Objects.requireNonNullElse(
              e instanceof FileSystemException failed ? failed.getReason() : e.getMessage(),
              "Permission denied");
      boolean outOfSpace = reason.contains("space") || reason.contains("quota");
      return checkFreeSpace(directory, description)
          .or(() -> Optional.of(outOfSpace ? full(description) : readOnly(description, reason)));
    }
    return checkFreeSpace(directory, description);
  }

  /** Checks Docker Engine's directory without writing, which Skep's systemd unit forbids. */
  static Optional<NodeCondition> ofEngineRoot(Path root) {
    String description = "the Docker Engine's directory " + root;
    try {
      if (isOnReadOnlyFileSystem(root.toRealPath(), Files.readAllLines(MOUNTS))) {
        return Optional.of(readOnly(description, "Read-only file system"));
      }
    } catch (IOException notVisible) {
      return Optional.empty();
    }
    return checkFreeSpace(root, description);
  }

  /**
   * Whether the file system itself is read-only, as after a disk error. Mount options do not count,
   * because systemd mounts most file systems read-only for the daemon.
   */
  static boolean isOnReadOnlyFileSystem(Path path, List<String> mountInfo) {
    boolean readOnly = false;
    int depth = -1;
    for (String line : mountInfo) {
      String[] fields = line.split(" ");
      Path point = Path.of(fields[MOUNT_POINT_FIELD].replace("\\040", " "));
      if (path.startsWith(point) && point.getNameCount() >= depth) {
        depth = point.getNameCount();
        readOnly =
            Arrays.stream(fields[fields.length - 1].split(","))
                .anyMatch(READ_ONLY_OPTIONS::contains);
      }
    }
    return readOnly;
  }

  private static Optional<NodeCondition> checkFreeSpace(Path directory, String description) {
    long size = directory.toFile().getTotalSpace();
    if (directory.toFile().getUsableSpace() < Math.min(MIN_FREE_BYTES, size / MIN_FREE_DIVISOR)) {
      return Optional.of(full(description));
    }
    return Inodes.of(directory)
        .filter(it -> it.free() < Math.min(MIN_FREE_INODES, it.total() / MIN_FREE_DIVISOR))
        .map(
            _ ->
                NodeCondition.Type.DISK_FULL.withMessage(
                    "There is no space left for more files on the device with "
                        + description
                        + ", as its inodes are used up. Remove files on the node; \"du --inodes -x\""
                        + " shows where they are."));
  }

  private static NodeCondition full(String description) {
    return NodeCondition.Type.DISK_FULL.withMessage(
        "There is no space left on the device with "
            + description
            + ". Free space on the node; \"docker system df\" shows what the engine holds.");
  }

  private static NodeCondition readOnly(String description, String reason) {
    return NodeCondition.Type.DISK_READ_ONLY.withMessage(
        "The node cannot write to %s (%s). Look for errors of the disk in \"dmesg\", repair it with fsck, and mount it writable."
            .formatted(description, reason));
  }
}
