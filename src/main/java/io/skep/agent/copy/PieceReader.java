package io.skep.agent.copy;

import io.skep.agent.crypto.Sha256;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Reads and hashes regular files in {@link Piece}s, skipping holes. Reusable for many files. */
final class PieceReader implements AutoCloseable {
  private final Sha256 hasher = Sha256.create();
  private final byte[] bytes = new byte[Piece.LARGEST];
  private long size;
  private long position;
  private long dataEnd;

  /** Starts a file. Data that is appended beyond the size in this status is not read. */
  void begin(Status status) {
    size = status.size();
    position = 0;
    dataEnd = size <= Piece.LARGEST && status.allocated() >= size ? size : 0;
  }

  /** Returns the next chunk, whose data is in {@link #bytes}; null at the end. */
  @Nullable Piece next(Inode file) throws IOException {
    Kernel.stopIfInterrupted();
    while (position >= dataEnd && position < size) {
      // Seeking also waits for a long write that updated the ctime before this read began.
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
