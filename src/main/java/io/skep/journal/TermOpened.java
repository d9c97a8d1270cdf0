package io.skep.journal;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * The first event of a Raft term, with the leader's name. From then on, entries of earlier terms
 * are refused. A leader may act only after applying this event to its in-memory state.
 */
public record TermOpened(long term, String node) {
  public static final String PERSISTENCE_ID = "skep|term";

  /** Stored with these events. The journal writes them itself and does not encrypt them. */
  public static final int SERIALIZER_ID = 0x534b;

  /**
   * Reads either journal's format, because events are copied between the journals unchanged.
   *
   * <p>In Cassandra the event begins with the term in 8 bytes, the first of which is 0. In the Raft
   * journal it begins with the term as a varint, whose first byte is never 0.
   */
  public static TermOpened read(byte[] bytes) {
    try {
      return read(ByteBuffer.wrap(bytes));
    } catch (BufferUnderflowException e) {
      throw new EventUnreadableException(
          "TermOpened is cut off after " + bytes.length + " bytes", e);
    }
  }

  private static TermOpened read(ByteBuffer in) {
    if (in.hasRemaining() && in.get(0) == 0) {
      return new TermOpened(in.getLong(), readRemainingText(in));
    }
    long term = readVarint(in);
    long length = readVarint(in);
    if (length != in.remaining()) {
      throw new EventUnreadableException(
          "TermOpened has a name of " + in.remaining() + " bytes (expected: " + length + ")");
    }
    return new TermOpened(term, readRemainingText(in));
  }

  /** Serializes in the Cassandra journal's format, which {@link #read} accepts in both journals. */
  public byte[] toBytes() {
    byte[] name = node.getBytes(StandardCharsets.UTF_8);
    return ByteBuffer.allocate(Long.BYTES + name.length).putLong(term).put(name).array();
  }

  private static long readVarint(ByteBuffer in) {
    long value = 0;
    for (int shift = 0; ; shift += 7) {
      byte next = in.get();
      value |= (next & 0x7fL) << shift;
      if (next >= 0) {
        return value;
      }
    }
  }

  private static String readRemainingText(ByteBuffer in) {
    return StandardCharsets.UTF_8.decode(in).toString();
  }
}
