package io.skep.agent.copy;

import java.nio.ByteBuffer;
import java.time.Instant;

/**
 * The result of {@code statx} for an inode.
 *
 * @param mode the file type and permissions
 * @param allocated the bytes that the file takes on disk
 * @param device the device number of a device file, encoded as for {@code mknod}
 * @param fileSystem the number of the device that contains the file
 * @param isMount whether the file is the root of a mount; always false before Linux 5.8
 */
record FileStatus(
    int mode,
    long user,
    long group,
    long links,
    long inode,
    long size,
    long allocated,
    Instant accessed,
    Instant modified,
    Instant changed,
    long device,
    long fileSystem,
    boolean isMount) {
  static final int S_IFMT = 0xf000;
  static final int S_IFDIR = 0x4000;
  static final int S_IFREG = 0x8000;
  static final int S_IFLNK = 0xa000;
  static final int ALLPERMS = 0xfff;

  private static final long STATX_ATTR_MOUNT_ROOT = 0x2000;

  /** Reads a {@code struct statx}, by the field offsets in {@code linux/stat.h}. */
  static FileStatus of(ByteBuffer statx) {
    return new FileStatus(
        Short.toUnsignedInt(statx.getShort(28)),
        Integer.toUnsignedLong(statx.getInt(20)),
        Integer.toUnsignedLong(statx.getInt(24)),
        Integer.toUnsignedLong(statx.getInt(16)),
        statx.getLong(32),
        statx.getLong(40),
        statx.getLong(48) * 512, // stx_blocks
        time(statx, 64),
        time(statx, 112),
        time(statx, 96),
        device(statx, 128),
        device(statx, 136),
        (statx.getLong(8) & STATX_ATTR_MOUNT_ROOT) != 0);
  }

  private static Instant time(ByteBuffer statx, int offset) {
    return Wire.clampedTime(statx.getLong(offset), statx.getInt(offset + Long.BYTES));
  }

  private static long device(ByteBuffer statx, int offset) {
    long major = statx.getInt(offset);
    long minor = statx.getInt(offset + Integer.BYTES);
    return (minor & 0xff) | (major << 8) | ((minor & ~0xffL) << 12);
  }

  int type() {
    return mode & S_IFMT;
  }

  boolean isDirectory() {
    return type() == S_IFDIR;
  }

  boolean isRegular() {
    return type() == S_IFREG;
  }

  /** Whether both describe the same inode, with the same size and ctime. */
  boolean isUnchangedSince(FileStatus earlier) {
    return inode == earlier.inode && size == earlier.size && changed.equals(earlier.changed);
  }
}
