package io.skep.journal.raft;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** Builds binary formats from fixed-length and variable-length numbers, strings and byte arrays. */
final class ByteWriter {
  private byte[] bytes;
  private int size;

  ByteWriter(int capacity) {
    this.bytes = new byte[Math.max(16, capacity)];
  }

  ByteWriter putByte(int value) {
    ensureCapacity(1);
    bytes[size++] = (byte) value;
    return this;
  }

  /** Writes a varint: seven bits per byte, lowest first. Negative numbers need ten bytes. */
  ByteWriter varLong(long value) {
    ensureCapacity(10);
    long rest = value;
    while ((rest & ~0x7fL) != 0) {
      bytes[size++] = (byte) (rest | 0x80);
      rest >>>= 7;
    }
    bytes[size++] = (byte) rest;
    return this;
  }

  /** Writes eight bytes in big-endian order, so that keys are sorted numerically. */
  ByteWriter fixedLong(long value) {
    ensureCapacity(8);
    for (int shift = 56; shift >= 0; shift -= 8) {
      bytes[size++] = (byte) (value >>> shift);
    }
    return this;
  }

  ByteWriter string(String text) {
    return lengthPrefixed(text.getBytes(StandardCharsets.UTF_8));
  }

  ByteWriter lengthPrefixed(byte[] data) {
    return varLong(data.length).raw(data, 0, data.length);
  }

  ByteWriter raw(byte[] data) {
    return raw(data, 0, data.length);
  }

  ByteWriter raw(byte[] data, int offset, int length) {
    ensureCapacity(length);
    System.arraycopy(data, offset, bytes, size, length);
    size += length;
    return this;
  }

  byte[] toBytes() {
    return size == bytes.length ? bytes : Arrays.copyOf(bytes, size);
  }

  private void ensureCapacity(int extraBytes) {
    if (size + extraBytes > bytes.length) {
      bytes = Arrays.copyOf(bytes, Math.max(size + extraBytes, bytes.length * 2));
    }
  }
}
