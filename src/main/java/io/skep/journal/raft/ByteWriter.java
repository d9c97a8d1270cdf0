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

  ByteWriter put(int value) {
    room(1);
    bytes[size++] = (byte) value;
    return this;
  }

  /** Writes a varint: seven bits per byte, lowest first. Negative numbers need ten bytes. */
  ByteWriter varLong(long value) {
    room(10);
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
    room(8);
    for (int shift = 56; shift >= 0; shift -= 8) {
      bytes[size++] = (byte) (value >>> shift);
    }
    return this;
  }

  ByteWriter string(String text) {
    return sized(text.getBytes(StandardCharsets.UTF_8));
  }

  ByteWriter sized(byte[] run) {
    return varLong(run.length).raw(run, 0, run.length);
  }

  ByteWriter raw(byte[] run) {
    return raw(run, 0, run.length);
  }

  ByteWriter raw(byte[] run, int offset, int length) {
    room(length);
    System.arraycopy(run, offset, bytes, size, length);
    size += length;
    return this;
  }

  byte[] toBytes() {
    return size == bytes.length ? bytes : Arrays.copyOf(bytes, size);
  }

  private void room(int more) {
    if (size + more > bytes.length) {
      bytes = Arrays.copyOf(bytes, Math.max(size + more, bytes.length * 2));
    }
  }
}
