package io.skep.journal.raft;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** Reads the binary formats of {@link ByteWriter}. Error messages include the offset. */
final class ByteReader {
  private final byte[] bytes;
  private int position;

  ByteReader(byte[] bytes) {
    this.bytes = bytes;
  }

  int offset() {
    return position;
  }

  int remaining() {
    return bytes.length - position;
  }

  int readByte() {
    requireRemaining(1);
    return bytes[position++];
  }

  long varLong() {
    long value = 0;
    for (int shift = 0; shift < 64; shift += 7) {
      int next = readByte();
      value |= (long) (next & 0x7f) << shift;
      if (next >= 0) {
        return value;
      }
    }
    throw new IllegalArgumentException("a number of more than 64 bits at offset " + position);
  }

  int varInt() {
    return (int) varLong();
  }

  int readLength() {
    int length = varInt();
    requireRemaining(length);
    return length;
  }

  long fixedLong() {
    requireRemaining(8);
    long value = 0;
    for (int i = 0; i < 8; i++) {
      value = value << 8 | (bytes[position++] & 0xff);
    }
    return value;
  }

  String string() {
    int length = readLength();
    var text = new String(bytes, position, length, StandardCharsets.UTF_8);
    position += length;
    return text;
  }

  byte[] readBytes(int length) {
    requireRemaining(length);
    var result = Arrays.copyOfRange(bytes, position, position + length);
    position += length;
    return result;
  }

  byte[] readRemaining() {
    return readBytes(remaining());
  }

  byte[] readLengthPrefixed() {
    return readBytes(readLength());
  }

  private void requireRemaining(int length) {
    if (length < 0 || length > remaining()) {
      throw new IllegalArgumentException(
          "needs " + length + " bytes at offset " + position + " of " + bytes.length);
    }
  }
}
