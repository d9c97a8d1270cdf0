package io.skep.agent.copy;

import java.nio.ByteBuffer;

/**
 * The space that a copy of a volume may use on a file system. It excludes a reserve for the Docker
 * Engine and running containers: 2% of the bytes (4 MiB to 1 GiB) and 1% of the inodes (512 to
 * 10,000).
 *
 * @param files the free inodes; {@code Long.MAX_VALUE} if the file system has no such limit
 */
public record FreeSpace(long bytes, long files) {
  /** Measures the file system that contains the inode. */
  static FreeSpace of(Inode inode) throws FileException {
    ByteBuffer statfs = statfs(inode);
    // Offsets in struct statfs: f_bsize 8, f_blocks 16, f_bavail 32, f_files 40, f_ffree 48.
    long blockSize = statfs.getLong(8);
    long reserve = Math.clamp(statfs.getLong(16) * blockSize / 50, 4L << 20, 1L << 30);
    long inodes = statfs.getLong(40);
    return new FreeSpace(
        Math.max(0, statfs.getLong(32) * blockSize - reserve),
        inodes <= 0
            ? Long.MAX_VALUE
            : Math.max(0, statfs.getLong(48) - Math.clamp(inodes / 100, 512, 10_000)));
  }

  static ByteBuffer statfs(Inode inode) throws FileException {
    // The kernel writes the struct to the buffer. The last argument is unused.
    inode
        .kernel()
        .call(Syscalls.Call.FSTATFS, inode.descriptor(), inode.kernel().bufferAddress(), 0);
    return inode.kernel().buffer();
  }
}
