package io.skep.agent.copy;

import io.skep.agent.crypto.Sha256;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Reads regular files in {@link Piece}s, one file after the other. */
final class PieceReader implements AutoCloseable {
  private final Sha256 hasher = Sha256.create();
  private final byte[] bytes = new byte[Piece.LARGEST];
  private long size;
  private long position;
  private long dataEnd;

  /** Begins a file. What it gains beyond this size is not read. */
  void begin(Status status) {
    size = status.size();
    position = 0;
    dataEnd = size <= Piece.LARGEST && status.allocated() >= size ? size : 0;
  }

  /** Returns the next piece, whose data are in {@link #bytes}; null after the last. */
  @Nullable Piece next(Inode file) throws IOException {
    Kernel.stopIfInterrupted();
    while (position >= dataEnd && position < size) {
      // Seeking also waits for a long write that began, and was stamped, before the pass came.
      position = file.nextData(position);
      dataEnd = position < size ? Math.min(size, file.nextHole(position)) : size;
    }
    if (position >= size) {
      return null;
    }
    int wanted = (int) Math.min(dataEnd - position, Piece.LARGEST - position % Piece.LARGEST);
    int length = file.read(position, bytes, wanted);
    long offset = position;
    position = length < wanted ? size : position + length;
    return length == 0 ? null : Piece.of(offset, bytes, length, hasher);
  }

  byte[] bytes() {
    return bytes;
  }

  @Override
  public void close() {
    hasher.close();
  }
}
