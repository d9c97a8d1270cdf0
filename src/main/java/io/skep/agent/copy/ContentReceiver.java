package io.skep.agent.copy;

import io.skep.agent.copy.Wire.Step;
import io.skep.agent.crypto.Sha256;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.Arrays;

/**
 * Writes and verifies the contents and attributes of files on the receiving side of a tree copy. If
 * {@code mayChange} is false, it only compares, and fails at the first difference.
 */
final class ContentReceiver implements AutoCloseable {
  /** The disk space that a new inode is assumed to take. */
  static final int INODE = 4096;

  /** Free space is checked after this many bytes, which is less than the smallest reserve. */
  private static final long BETWEEN_LOOKS = 1 << 20;

  /** Writeback starts after this many bytes of a file, so that disk and network work together. */
  private static final long BETWEEN_WRITES = 8 << 20;

  private final DataInputStream in;
  private final Inode root;
  private final boolean mayChange;
  private final Sha256 hasher = Sha256.create();
  private final byte[] bytes = new byte[Piece.LARGEST];
  private long sinceLook = BETWEEN_LOOKS;

  ContentReceiver(DataInputStream in, Inode root, boolean mayChange) {
    this.in = in;
    this.root = root;
    this.mayChange = mayChange;
  }

  /** Throws if changes are not allowed, or if space is needed and only the reserve is left. */
  void beforeChange(long needed) throws FileException {
    if (!mayChange) {
      throw new FileException("it has changed since the last pass");
    }
    sinceLook += needed;
    if (needed > 0 && sinceLook >= BETWEEN_LOOKS) {
      sinceLook = 0;
      Room room = Room.at(root);
      if (room.bytes() == 0 || room.files() == 0) {
        String what = room.bytes() == 0 ? "room" : "inodes";
        throw new FileException("the disk of the volumes has no " + what + " left but its reserve");
      }
    }
  }

  /** Receives a regular file: all steps from {@link Step#OPEN} to {@link Step#CLOSE}. */
  void takeFile(Directory here, String name, boolean isNew) throws IOException {
    if (isNew) {
      beforeChange(INODE);
    }
    try (Inode file = isNew ? here.createFile(name) : open(here, name)) {
      long unwritten = 0;
      for (Step step = Step.read(in); step != Step.CLOSE; step = Step.read(in)) {
        switch (step) {
          case WRITE -> unwritten += write(file);
          case PUNCH -> punch(file, in.readLong(), in.readLong());
          default -> throw Wire.unexpected(step + " inside a file");
        }
        if (unwritten >= BETWEEN_WRITES) {
          file.startWriting();
          unwritten = 0;
        }
      }
      long size = in.readLong();
      Status now = file.status();
      if (now.size() != size) {
        beforeChange(0);
        file.setSize(size);
        now = file.status();
      }
      give(Attributes.read(in), file, now);
    }
  }

  private static Inode open(Directory here, String name) throws FileException {
    try (Inode held = here.hold(name)) {
      if (held == null || !held.status().isRegular()) {
        throw new FileException("the copy has no such regular file");
      }
      return held.open(true);
    }
  }

  private int write(Inode file) throws IOException {
    Piece piece = Piece.read(in);
    if (piece == null) {
      throw Wire.unexpected("an empty piece");
    }
    in.readFully(bytes, 0, piece.length);
    if (!Piece.of(piece.offset, bytes, piece.length, hasher).isSameAs(piece)) {
      throw new FileException("the data at offset " + piece.offset + " have arrived damaged");
    }
    if (mayChange || !holds(file, piece)) {
      beforeChange(piece.length);
      file.write(piece.offset, bytes, piece.length);
    }
    return piece.length;
  }

  /** Whether the file has the received bytes already; zeros may be a hole on only one disk. */
  private boolean holds(Inode file, Piece piece) throws FileException {
    byte[] present = new byte[piece.length];
    int length = file.read(piece.offset, present, piece.length);
    return Arrays.equals(present, 0, length, bytes, 0, piece.length);
  }

  /**
   * Punches a hole. Compare-only mode accepts zeros instead, because a file system with larger
   * blocks than the sender's cannot store every hole.
   */
  private void punch(Inode file, long offset, long length) throws IOException {
    if (mayChange || !hasOnlyZeros(file, offset, offset + length)) {
      beforeChange(0);
      file.punchHole(offset, length);
    }
  }

  private boolean hasOnlyZeros(Inode file, long from, long to) throws IOException {
    byte[] zeros = new byte[bytes.length];
    for (long at = file.nextData(from); at < to; at = file.nextData(at + bytes.length)) {
      Kernel.stopIfInterrupted();
      int length = file.read(at, bytes, (int) Math.min(bytes.length, to - at));
      if (!Arrays.equals(bytes, 0, length, zeros, 0, length)) {
        return false;
      }
    }
    return true;
  }

  /** Receives a symbolic link, FIFO, socket or device: the rest of a {@link Step#NODE}. */
  void takeNode(Directory here, String name, boolean isNew) throws IOException {
    String target = Wire.readText(in);
    long device = in.readLong();
    Attributes attributes = Attributes.read(in);
    boolean isLink = (attributes.mode() & Status.TYPE) == Status.SYMBOLIC_LINK;
    if (isNew) {
      beforeChange(INODE);
      if (isLink) {
        here.createSymbolicLink(name, target);
      } else {
        here.createNode(name, attributes.mode() & Status.TYPE, device);
      }
    }
    try (Inode held = here.hold(name)) {
      if (held == null
          || held.status().device() != device
          || (isLink && !held.readLink().equals(target))) {
        throw new FileException("the copy has something else under this name");
      }
      give(attributes, held, held.status());
    }
  }

  void give(Attributes attributes, Inode inode, Status now) throws FileException {
    if (mayChange || !attributes.areThoseOf(inode, now)) {
      beforeChange(0);
      attributes.giveTo(inode, now);
    }
  }

  @Override
  public void close() {
    hasher.close();
  }
}
