package io.skep.agent.copy;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * One file or directory in the receiver's copy of a tree, as the sender's {@link Index} records it.
 * The "pool" is a directory in which the receiver keeps an extra, numbered hard link to each large
 * or hard-linked file, so that it can give the file a new name without receiving it again.
 *
 * @param size the size of a regular file, or the number of a device
 * @param linkTarget the target of a symbolic link; otherwise empty
 * @param chunkListOffset the offset of the file's chunk hashes in the sender's scratch file; {@link
 *     #HARD_LINK} for a hard link to a file that has an earlier entry
 * @param poolId the file's number in the pool; 0 if it is not there
 */
record Entry(
    String name,
    int type,
    long size,
    String linkTarget,
    long chunkListOffset,
    long poolId,
    ChangeStamp stamp) {
  static final long HARD_LINK = -1;

  /** Smaller files are sent again after a rename, which costs little more than finding them. */
  private static final long MIN_POOLED_BYTES = 1 << 20;

  /**
   * The sender's inode when it was read, for detecting changes; inode 0 is unknown. Times are in
   * nanoseconds; the ctime is 0 if a later change might leave it unchanged.
   */
  record ChangeStamp(long inode, long ctime, long mtime, long atime) {
    static final ChangeStamp NONE = new ChangeStamp(0, 0, 0, 0);

    static ChangeStamp of(FileStatus status, boolean isCtimeReliable) {
      return new ChangeStamp(
          status.inode(),
          isCtimeReliable ? nanos(status.changed()) : 0,
          nanos(status.modified()),
          nanos(status.accessed()));
    }

    private static long nanos(Instant time) {
      return time.getEpochSecond() * 1_000_000_000 + time.getNano();
    }
  }

  static boolean belongsInPool(FileStatus status) {
    return status.links() > 1 || (status.isRegular() && status.size() >= MIN_POOLED_BYTES);
  }

  static long sizeOf(FileStatus status) {
    return status.isRegular() ? status.size() : status.device();
  }

  boolean isDirectory() {
    return type == FileStatus.S_IFDIR;
  }

  /** Whether the entry was made from this inode, and nothing but its atime has changed since. */
  boolean hasContentOf(FileStatus current) {
    return stamp.ctime() != 0
        && stamp.inode() == current.inode()
        && stamp.ctime() == ChangeStamp.nanos(current.changed())
        && stamp.mtime() == ChangeStamp.nanos(current.modified())
        && type == current.type()
        && size == sizeOf(current);
  }

  boolean isUpToDate(FileStatus current) {
    return hasContentOf(current) && stamp.atime() == ChangeStamp.nanos(current.accessed());
  }

  void write(DataOutputStream out) throws IOException {
    out.write(type >> 12); // the S_IFMT bits
    Wire.writeText(out, name);
    out.writeLong(size);
    Wire.writeText(out, linkTarget);
    out.writeLong(chunkListOffset);
    out.writeLong(poolId);
    out.writeLong(stamp.inode());
    out.writeLong(stamp.ctime());
    out.writeLong(stamp.mtime());
    out.writeLong(stamp.atime());
  }

  /** Writes the marker that ends the entries of a directory. */
  static void writeEnd(DataOutputStream out) throws IOException {
    out.write(0);
  }

  /** Returns null at the end of a directory. */
  static @Nullable Entry read(DataInputStream in) throws IOException {
    int type = in.readUnsignedByte() << 12;
    return type == 0
        ? null
        : new Entry(
            Wire.readText(in),
            type,
            in.readLong(),
            Wire.readText(in),
            in.readLong(),
            in.readLong(),
            new ChangeStamp(in.readLong(), in.readLong(), in.readLong(), in.readLong()));
  }
}
