package io.skep.journal.raft;

import java.nio.charset.StandardCharsets;

/** Encodes the event store's RocksDB keys. Numbers have a fixed length, to sort numerically. */
final class StoreKeys {
  static final byte[] STATE = "state".getBytes(StandardCharsets.US_ASCII);

  private StoreKeys() {}

  static byte[] event(long index) {
    return new ByteWriter(8).fixedLong(index).toBytes();
  }

  static long eventIndex(byte[] key) {
    return new ByteReader(key).fixedLong();
  }

  static byte[] entity(String persistenceId) {
    return persistenceId.getBytes(StandardCharsets.UTF_8);
  }

  /** The key of an event or snapshot. The id is length-prefixed, so no id is another's prefix. */
  static byte[] sequenceKey(String persistenceId, long sequenceNr) {
    var name = entity(persistenceId);
    return new ByteWriter(name.length + 10).lengthPrefixed(name).fixedLong(sequenceNr).toBytes();
  }

  static long sequenceNr(byte[] key) {
    var in = new ByteReader(key);
    in.readBytes(key.length - Long.BYTES);
    return in.fixedLong();
  }

  static boolean isSameEntity(byte[] one, byte[] other) {
    return one.length == other.length
        && java.util.Arrays.equals(
            one, 0, one.length - Long.BYTES, other, 0, other.length - Long.BYTES);
  }
}
