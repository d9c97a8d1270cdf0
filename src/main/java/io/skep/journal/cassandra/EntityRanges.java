package io.skep.journal.cassandra;

import io.skep.model.Sha256;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;

/**
 * Tracks each entity's range of sequence numbers, as read from the event log. A new entity can then
 * start without a query, and a recovery notices if rows are missing.
 *
 * <p>The log never forgets an entity, so this is a compact open-addressing hash table. A slot is
 * three longs: the key (64 bits of a SHA-256 of the ID), first and last. Not thread-safe.
 */
final class EntityRanges {
  private static final int LONGS_PER_SLOT = 3;

  private final MessageDigest sha256 = Sha256.newDigest();
  private long[] slots = new long[LONGS_PER_SLOT * 1_024];
  private int size;

  /**
   * The sequence numbers that an entity's recovery must find: from the oldest after which no
   * payload is erased, to the highest, which is 0 without events.
   */
  record Range(long first, long last) {}

  Range rangeOf(String persistenceId) {
    int offset = find(slots, key(persistenceId));
    return slots[offset] == 0 ? new Range(1, 0) : new Range(slots[offset + 1], slots[offset + 2]);
  }

  /** Adds a committed event; must be called in order. */
  void add(LogRow row) {
    if (row.isTermMarker()) { // a new leader's marker, of no entity
      return;
    }
    long key = key(row.persistenceId());
    int offset = find(slots, key);
    boolean isNew = slots[offset] == 0;
    if (row.isEmptied()) { // retention has erased its payload
      slots[offset + 1] = row.sequenceNr() + 1;
    } else if (isNew || row.sequenceNr() != slots[offset + 2] + 1) {
      slots[offset + 1] = row.sequenceNr();
    }
    slots[offset] = key;
    slots[offset + 2] = row.sequenceNr();
    if (isNew && ++size > slots.length / LONGS_PER_SLOT / 4 * 3) {
      grow();
    }
  }

  private void grow() {
    var larger = new long[slots.length * 2];
    for (int offset = 0; offset < slots.length; offset += LONGS_PER_SLOT) {
      if (slots[offset] != 0) {
        System.arraycopy(slots, offset, larger, find(larger, slots[offset]), LONGS_PER_SLOT);
      }
    }
    slots = larger;
  }

  /** Returns the offset of the slot with this key, or of the free slot where it belongs. */
  private static int find(long[] slots, long key) {
    int offset = Math.floorMod(key, slots.length / LONGS_PER_SLOT) * LONGS_PER_SLOT;
    while (slots[offset] != 0 && slots[offset] != key) {
      offset = (offset + LONGS_PER_SLOT) % slots.length;
    }
    return offset;
  }

  private long key(String persistenceId) {
    long key =
        ByteBuffer.wrap(sha256.digest(persistenceId.getBytes(StandardCharsets.UTF_8))).getLong();
    return key == 0 ? 1 : key;
  }
}
