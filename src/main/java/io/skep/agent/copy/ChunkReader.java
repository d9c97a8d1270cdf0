package io.skep.agent.copy;

import io.skep.agent.crypto.Sha256;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Reads and hashes regular files in {@link FileChunk}s, skipping holes. Reusable. */
final class ChunkReader implements AutoCloseable {
  private final Sha256 hasher = Sha256.create();
  private final byte[] bytes = new byte[FileChunk.MAX_BYTES];
  private long size;
  private long position;
  private long dataEnd;

  /** Starts a file. Data that is appended beyond the size in this status is not read. */
  void begin(FileStatus status) {
    size = status.size();
    position = 0;
    // a small file without holes needs no seek
    dataEnd = size <= FileChunk.MAX_BYTES && status.allocated() >= size ? size : 0;
  }

  /** Returns the next chunk, whose data is in {@link #bytes}; null at the end. */
  @Nullable FileChunk next(Inode file) throws IOException {
    Syscalls.throwIfInterrupted();
    while (position >= dataEnd && position < size) {
      // Seeking also waits for a write in progress, which may have set the ctime earlier.
      position = file.nextData(position);
      dataEnd = position < size ? Math.min(size, file.nextHole(position)) : size;
    }
    if (position >= size) {
      return null;
    }
    int requested =
        (int) Math.min(dataEnd - position, FileChunk.MAX_BYTES - position % FileChunk.MAX_BYTES);
    int length = file.read(position, bytes, requested);
    long offset = position;
    position = length < requested ? size : position + length;
    return length == 0 ? null : FileChunk.of(offset, bytes, length, hasher);
  }

  byte[] bytes() {
    return bytes;
  }

  @Override
  public void close() {
    hasher.close();
  }
}
