package io.skep.diagnosis.health;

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

/** Finds a disk of this node that is full or read-only. All methods block. */
final class DiskConditions {
  /** A disk is full with less free space than this, or than a fiftieth of a small disk. */
  private static final long MIN_FREE_BYTES = 16L << 20;

  private static final int SMALL_DISK_SHARE = 50;
  private static final String PROBE = "write-probe";
  private static final Path MOUNTS = Path.of("/proc/self/mountinfo");
  private static final int MOUNT_POINT_FIELD = 4;

  private DiskConditions() {}

  /** Checks the daemon's own directory. Only a write finds a quota, or the lack of inodes. */
  static Optional<NodeCondition> ofDataDirectory(Path folder) {
    String what = "Skep's data directory " + folder;
    Path probe = folder.resolve(PROBE);
    try {
      Files.write(probe, new byte[1]);
      Files.delete(probe);
    } catch (NoSuchFileException leaving) {
      return Optional.empty(); // The node leaves its swarm, or another check was quicker.
    } catch (IOException e) {
      String reason =
          Objects.requireNonNullElse(
              e instanceof FileSystemException failed ? failed.getReason() : e.getMessage(),
              "Permission denied");
      boolean lacksSpace = reason.contains("space") || reason.contains("quota") || isFull(folder);
      return Optional.of(lacksSpace ? full(what) : readOnly(what, reason));
    }
    return isFull(folder) ? Optional.of(full(what)) : Optional.empty();
  }

  /**
   * Checks the engine's directory without a write, which the daemon's unit does not allow there.
   */
  static Optional<NodeCondition> ofEngineRoot(Path root) {
    String what = "the Docker Engine's directory " + root;
    try {
      if (isOnReadOnlyFileSystem(root.toRealPath(), Files.readAllLines(MOUNTS))) {
        return Optional.of(readOnly(what, "Read-only file system"));
      }
    } catch (IOException notVisible) {
      return Optional.empty();
    }
    return isFull(root) ? Optional.of(full(what)) : Optional.empty();
  }

  /**
   * Whether the file system itself is read-only, as after an error of its disk. The options of the
   * mount do not count, since systemd gives the daemon a read-only view of most.
   */
  static boolean isOnReadOnlyFileSystem(Path path, List<String> mountInfo) {
    boolean readOnly = false;
    int depth = -1;
    for (String line : mountInfo) {
      String[] fields = line.split(" ");
      Path point = Path.of(fields[MOUNT_POINT_FIELD].replace("\\040", " "));
      if (path.startsWith(point) && point.getNameCount() >= depth) {
        depth = point.getNameCount();
        readOnly = Arrays.asList(fields[fields.length - 1].split(",")).contains("ro");
      }
    }
    return readOnly;
  }

  private static boolean isFull(Path folder) {
    long size = folder.toFile().getTotalSpace();
    return folder.toFile().getUsableSpace() < Math.min(MIN_FREE_BYTES, size / SMALL_DISK_SHARE);
  }

  private static NodeCondition full(String what) {
    return NodeCondition.Type.DISK_FULL.because(
        "There is no space left on the device with "
            + what
            + ". Free space on the node; \"docker system df\" shows what the engine holds.");
  }

  private static NodeCondition readOnly(String what, String reason) {
    return NodeCondition.Type.DISK_READ_ONLY.because(
        "The node cannot write to %s (%s). Look for errors of the disk in \"dmesg\", and mount it writable."
            .formatted(what, reason));
  }
}
