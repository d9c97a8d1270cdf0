package io.skep.agent.copy;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * What the receiver has under one name.
 *
 * @param size of a regular file; of a device, its number
 * @param target of a symbolic link; else empty
 * @param pieces the position of its list in the {@link Index}; {@link #ELSEWHERE} for a further
 *     name of a file in the pool
 * @param pooled its number in the receiver's pool; 0 if it is not there
 */
record Entry(
    String name, int type, long size, String target, long pieces, long pooled, Stamp stamp) {
  static final long ELSEWHERE = -1;

  /** Smaller files are sent again after a rename, which costs little more than finding them. */
  private static final long LARGE = 1 << 20;

  /**
   * The state of the sender's inode when it was read.
   *
   * @param inode 0 if it is not known
   * @param changed in nanoseconds; 0 if a later change might not show in it
   * @param accessed in nanoseconds
   */
  record Stamp(long inode, long changed, long modified, long accessed) {
    static final Stamp NONE = new Stamp(0, 0, 0, 0);

    static Stamp of(Status status, boolean showsChanges) {
      return new Stamp(
          status.inode(),
          showsChanges ? nanos(status.changed()) : 0,
          nanos(status.modified()),
          nanos(status.accessed()));
    }

    private static long nanos(Instant time) {
      return time.getEpochSecond() * 1_000_000_000 + time.getNano();
    }
  }

  /** Whether the receiver keeps a file like this in its pool, where it is found by number. */
  static boolean isPooled(Status status) {
    return status.links() > 1 || (status.isRegular() && status.size() >= LARGE);
  }

  static long sizeOf(Status status) {
    return status.isRegular() ? status.size() : status.device();
  }

  boolean isDirectory() {
    return type == Status.DIRECTORY;
  }

  /** Whether it was made from this inode, which nothing but reading has touched since. */
  boolean hasContentOf(Status now) {
    return stamp.changed() != 0
        && stamp.inode() == now.inode()
        && stamp.changed() == Stamp.nanos(now.changed())
        && stamp.modified() == Stamp.nanos(now.modified())
        && type == now.type()
        && size == sizeOf(now);
  }

  boolean isUpToDate(Status now) {
    return hasContentOf(now) && stamp.accessed() == Stamp.nanos(now.accessed());
  }

  void write(DataOutputStream out) throws IOException {
    out.write(type >> 12);
    Wire.writeText(out, name);
    out.writeLong(size);
    Wire.writeText(out, target);
    out.writeLong(pieces);
    out.writeLong(pooled);
    out.writeLong(stamp.inode());
    out.writeLong(stamp.changed());
    out.writeLong(stamp.modified());
    out.writeLong(stamp.accessed());
  }

  /** Ends the entries of a directory. */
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
            new Stamp(in.readLong(), in.readLong(), in.readLong(), in.readLong()));
  }
}
