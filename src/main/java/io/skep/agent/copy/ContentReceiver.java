package io.skep.agent.copy;

import io.skep.agent.copy.Wire.Step;
import io.skep.agent.crypto.Sha256;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.Arrays;

/**
 * Writes and verifies files and their attributes on the receiving side of a tree copy. If {@code
 * mayChange} is false, it only compares, and fails at the first difference.
 */
final class ContentReceiver implements AutoCloseable {
  /** The disk space that a new inode is assumed to take. */
  static final int INODE_BYTES = 4096;

  /** Free space is checked after this many bytes: less than the reserve that a copy leaves free. */
  private static final long SPACE_CHECK_BYTES = 1 << 20;

  /** Writeback starts after this many bytes of a file, so that disk and network work together. */
  private static final long WRITEBACK_BYTES = 8 << 20;

  private final DataInputStream in;
  private final Inode root;
  private final boolean mayChange;
  private final Sha256 hasher = Sha256.create();
  private final byte[] buffer = new byte[FileChunk.MAX_BYTES];
  private long bytesSinceCheck = SPACE_CHECK_BYTES;

  ContentReceiver(DataInputStream in, Inode root, boolean mayChange) {
    this.in = in;
    this.root = root;
    this.mayChange = mayChange;
  }

  /** Throws if only comparing, or if the disk has only the space reserved for Docker Engine. */
  void checkCanChange(long neededBytes) throws FileException {
    if (!mayChange) {
      throw new FileException("it has changed since the last pass");
    }
    bytesSinceCheck += neededBytes;
    if (neededBytes > 0 && bytesSinceCheck >= SPACE_CHECK_BYTES) {
      bytesSinceCheck = 0;
      FreeSpace free = FreeSpace.of(root);
      if (free.bytes() == 0 || free.files() == 0) {
        String resource = free.bytes() == 0 ? "room" : "inodes";
        throw new FileException(
            "the disk of the volumes has no " + resource + " left but its reserve");
      }
    }
  }

  /** Receives a regular file: all messages from {@link Step#OPEN} to {@link Step#CLOSE}. */
  void receiveFile(Directory directory, String name, boolean isNew) throws IOException {
    if (isNew) {
      checkCanChange(INODE_BYTES);
    }
    try (Inode file = isNew ? directory.createFile(name) : open(directory, name)) {
      long dirtyBytes = 0;
      for (Step step = Step.read(in); step != Step.CLOSE; step = Step.read(in)) {
        switch (step) {
          case WRITE -> dirtyBytes += receiveChunk(file);
          case PUNCH -> punch(file, in.readLong(), in.readLong());
          default -> throw Wire.unexpected(step + " inside a file");
        }
        if (dirtyBytes >= WRITEBACK_BYTES) {
          file.startWriteback();
          dirtyBytes = 0;
        }
      }
      long size = in.readLong();
      FileStatus current = file.status();
      if (current.size() != size) {
        checkCanChange(0);
        file.setSize(size);
        current = file.status();
      }
      applyAttributes(Attributes.read(in), file, current);
    }
  }

  private static Inode open(Directory directory, String name) throws FileException {
    try (Inode inode = directory.openPath(name)) {
      if (inode == null || !inode.status().isRegular()) {
        throw new FileException("the copy has no such regular file");
      }
      return inode.open(true);
    }
  }

  private int receiveChunk(Inode file) throws IOException {
    FileChunk chunk = FileChunk.read(in);
    if (chunk == null) {
      throw Wire.unexpected("an empty piece");
    }
    in.readFully(buffer, 0, chunk.length);
    if (!FileChunk.of(chunk.offset, buffer, chunk.length, hasher).isSameAs(chunk)) {
      throw new FileException("the data at offset " + chunk.offset + " have arrived damaged");
    }
    if (mayChange || !hasSameBytes(file, chunk)) {
      checkCanChange(chunk.length);
      file.write(chunk.offset, buffer, chunk.length);
    }
    return chunk.length;
  }

  /** Whether the file has the received bytes already; zeros may be a hole on only one disk. */
  private boolean hasSameBytes(Inode file, FileChunk chunk) throws FileException {
    byte[] existing = new byte[chunk.length];
    int length = file.read(chunk.offset, existing, chunk.length);
    return Arrays.equals(existing, 0, length, buffer, 0, chunk.length);
  }

  /**
   * Punches a hole. Compare-only mode accepts zeros instead, because a file system with larger
   * blocks than the sender's cannot store every hole.
   */
  private void punch(Inode file, long offset, long length) throws IOException {
    if (mayChange || !hasOnlyZeros(file, offset, offset + length)) {
      checkCanChange(0);
      file.punchHole(offset, length);
    }
  }

  private boolean hasOnlyZeros(Inode file, long from, long to) throws IOException {
    byte[] zeros = new byte[buffer.length];
    for (long at = file.nextData(from); at < to; at = file.nextData(at + buffer.length)) {
      Syscalls.throwIfInterrupted();
      int length = file.read(at, buffer, (int) Math.min(buffer.length, to - at));
      if (!Arrays.equals(buffer, 0, length, zeros, 0, length)) {
        return false;
      }
    }
    return true;
  }

  /** Receives a symbolic link, FIFO, socket or device: the fields of a {@link Step#NODE}. */
  void receiveSpecialFile(Directory directory, String name, boolean isNew) throws IOException {
    String target = Wire.readText(in);
    long device = in.readLong();
    Attributes attributes = Attributes.read(in);
    boolean isLink = (attributes.mode() & FileStatus.S_IFMT) == FileStatus.S_IFLNK;
    if (isNew) {
      checkCanChange(INODE_BYTES);
      if (isLink) {
        directory.createSymbolicLink(name, target);
      } else {
        directory.createNode(name, attributes.mode() & FileStatus.S_IFMT, device);
      }
    }
    try (Inode inode = directory.openPath(name)) {
      if (inode == null
          || inode.status().device() != device
          || (isLink && !inode.readLink().equals(target))) {
        throw new FileException("the copy has something else under this name");
      }
      applyAttributes(attributes, inode, inode.status());
    }
  }

  void applyAttributes(Attributes attributes, Inode inode, FileStatus current)
      throws FileException {
    if (mayChange || !attributes.matches(inode, current)) {
      checkCanChange(0);
      attributes.applyTo(inode, current);
    }
  }

  @Override
  public void close() {
    hasher.close();
  }
}
