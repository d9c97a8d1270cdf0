package io.skep.agent.copy;

import io.skep.agent.crypto.Sha256;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The position and SHA-256 hash of a chunk of a file: the data within one aligned 64 KiB block,
 * split further at holes. Holes have no chunks, so they cost nothing however large they are.
 */
final class FileChunk {
  static final int MAX_BYTES = Syscalls.BUFFER_BYTES;

  final long offset;
  final int length;
  private final byte[] hash;

  private FileChunk(long offset, int length, byte[] hash) {
    this.offset = offset;
    this.length = length;
    this.hash = hash;
  }

  static FileChunk of(long offset, byte[] bytes, int length, Sha256 hasher) {
    hasher.update(bytes, 0, length);
    return new FileChunk(offset, length, hasher.digest());
  }

  long end() {
    return offset + length;
  }

  boolean isSameAs(@Nullable FileChunk other) {
    return other != null
        && offset == other.offset
        && length == other.length
        && Arrays.equals(hash, other.hash);
  }

  void write(DataOutputStream out) throws IOException {
    out.writeInt(length);
    out.writeLong(offset);
    out.write(hash);
  }

  static void writeEnd(DataOutputStream out) throws IOException {
    out.writeInt(0);
  }

  /** Returns null at the end of a list. */
  static @Nullable FileChunk read(DataInputStream in) throws IOException {
    int length = in.readInt();
    if (length < 0 || length > MAX_BYTES) {
      throw Wire.unexpected("a piece of " + length + " bytes");
    }
    return length == 0
        ? null
        : new FileChunk(
            in.readLong(), length, Wire.readBytes(in, Sha256.HASH_BYTES, Sha256.HASH_BYTES));
  }
}
