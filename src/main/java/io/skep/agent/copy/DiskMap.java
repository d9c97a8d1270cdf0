package io.skep.agent.copy;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** A map from longs to non-zero longs: a hash table with linear probing in a temporary file. */
final class DiskMap implements Closeable {
  private static final int SLOT = 2 * Long.BYTES;
  private static final int FIRST_SLOTS = 4096;

  private final Path folder;
  private final ByteBuffer slot = ByteBuffer.allocate(SLOT);
  private @Nullable Scratch file;
  private long slots;
  private long size;

  DiskMap(Path folder) {
    this.folder = folder;
  }

  /** Returns 0 if the key is missing. */
  long get(long key) throws IOException {
    if (file == null) {
      return 0;
    }
    find(file, key);
    return slot.getLong(Long.BYTES);
  }

  /** Adds a key, which must not be in the map yet. */
  void put(long key, long value) throws IOException {
    store(file == null || 2 * size >= slots ? grow() : file, key, value);
    size++;
  }

  private void store(Scratch table, long key, long value) throws IOException {
    long position = find(table, key);
    table.write(slot.clear().putLong(0, key).putLong(Long.BYTES, value), position);
  }

  /** Reads the key's slot, or the free slot where it belongs, and returns its file position. */
  private long find(Scratch table, long key) throws IOException {
    for (long index = Checksum.mix(0, key); ; index++) {
      long position = (index & (slots - 1)) * SLOT;
      table.read(slot.clear().putLong(Long.BYTES, 0), position);
      if (slot.getLong(Long.BYTES) == 0 || slot.getLong(0) == key) {
        return position;
      }
    }
  }

  private Scratch grow() throws IOException {
    Scratch larger = new Scratch(folder);
    long before = slots;
    try (Scratch old = file) {
      file = larger;
      slots = Math.max(FIRST_SLOTS, 4 * before);
      for (long first = 0; old != null && first < before; first += FIRST_SLOTS) {
        ByteBuffer some = ByteBuffer.allocate(FIRST_SLOTS * SLOT);
        old.read(some, first * SLOT);
        for (int at = 0; at < some.capacity(); at += SLOT) {
          if (some.getLong(at + Long.BYTES) != 0) {
            store(larger, some.getLong(at), some.getLong(at + Long.BYTES));
          }
        }
      }
    }
    return larger;
  }

  @Override
  public void close() throws IOException {
    if (file != null) {
      file.close();
    }
  }
}
