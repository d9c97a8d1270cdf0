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
final class EntityHeads {
  private static final int SLOT = 3;

  private final MessageDigest sha256 = Sha256.newDigest();
  private long[] slots = new long[SLOT * 1_024];
  private int size;

  /**
   * The range of events that an entity's recovery must find.
   *
   * @param first the sequence number from which all events still have their payloads
   * @param last the entity's highest sequence number, 0 if it has no events
   */
  record Head(long first, long last) {}

  Head of(String entity) {
    int at = find(slots, key(entity));
    return slots[at] == 0 ? new Head(1, 0) : new Head(slots[at + 1], slots[at + 2]);
  }

  /** Adds a committed event; must be called in order. */
  void add(LogRow row) {
    if (row.isOwn()) {
      return;
    }
    long key = key(row.persistenceId());
    int at = find(slots, key);
    boolean isNew = slots[at] == 0;
    if (row.isEmptied()) {
      slots[at + 1] = row.sequenceNr() + 1;
    } else if (isNew || row.sequenceNr() != slots[at + 2] + 1) {
      slots[at + 1] = row.sequenceNr();
    }
    slots[at] = key;
    slots[at + 2] = row.sequenceNr();
    if (isNew && ++size > slots.length / SLOT / 4 * 3) {
      grow();
    }
  }

  private void grow() {
    var larger = new long[slots.length * 2];
    for (int at = 0; at < slots.length; at += SLOT) {
      if (slots[at] != 0) {
        System.arraycopy(slots, at, larger, find(larger, slots[at]), SLOT);
      }
    }
    slots = larger;
  }

  /** Returns the offset of the slot with this key, or of the free slot where it belongs. */
  private static int find(long[] slots, long key) {
    int at = Math.floorMod(key, slots.length / SLOT) * SLOT;
    while (slots[at] != 0 && slots[at] != key) {
      at = (at + SLOT) % slots.length;
    }
    return at;
  }

  private long key(String entity) {
    long key = ByteBuffer.wrap(sha256.digest(entity.getBytes(StandardCharsets.UTF_8))).getLong();
    return key == 0 ? 1 : key;
  }
}
