package io.skep.agent.copy;

import java.nio.ByteBuffer;

/**
 * What a copy may still use of a file system. It leaves a fiftieth of the bytes (4 MiB to 1 GiB)
 * and a hundredth of the inodes (512 to 10,000) to the engine and the containers that run there.
 *
 * @param files {@code Long.MAX_VALUE} if the file system has no such limit
 */
public record Room(long bytes, long files) {
  /** Asks the file system that has this inode. */
  static Room at(Inode inode) throws FileException {
    ByteBuffer statfs = statfs(inode);
    long block = statfs.getLong(8);
    long reserve = Math.clamp(statfs.getLong(16) * block / 50, 4L << 20, 1L << 30);
    long inodes = statfs.getLong(40);
    return new Room(
        Math.max(0, statfs.getLong(32) * block - reserve),
        inodes <= 0
            ? Long.MAX_VALUE
            : Math.max(0, statfs.getLong(48) - Math.clamp(inodes / 100, 512, 10_000)));
  }

  /** Returns the {@code struct statfs} of the file system that has this inode. */
  static ByteBuffer statfs(Inode inode) throws FileException {
    inode.kernel().call(Kernel.Call.FSTATFS, inode.descriptor(), inode.kernel().address(), 0);
    return inode.kernel().buffer();
  }
}
