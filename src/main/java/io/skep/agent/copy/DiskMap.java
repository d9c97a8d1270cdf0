package io.skep.agent.copy;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** A map from longs to non-zero longs: a hash table with linear probing in a temporary file. */
final class DiskMap implements Closeable {
  private static final int SLOT_BYTES = 2 * Long.BYTES;
  private static final int INITIAL_SLOTS = 4096;

  private final Path scratchDir;
  private final ByteBuffer slot = ByteBuffer.allocate(SLOT_BYTES);
  private @Nullable ScratchFile file;
  private long slotCount;
  private long size;

  DiskMap(Path scratchDir) {
    this.scratchDir = scratchDir;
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
    store(file == null || 2 * size >= slotCount ? grow() : file, key, value);
    size++;
  }

  private void store(ScratchFile table, long key, long value) throws IOException {
    long position = find(table, key);
    table.write(slot.clear().putLong(0, key).putLong(Long.BYTES, value), position);
  }

  /** Reads the key's slot, or the free slot where it belongs, and returns its file position. */
  private long find(ScratchFile table, long key) throws IOException {
    for (long index = Checksum.mix(0, key); ; index++) {
      long position = (index & (slotCount - 1)) * SLOT_BYTES;
      table.read(slot.clear().putLong(Long.BYTES, 0), position);
      if (slot.getLong(Long.BYTES) == 0 || slot.getLong(0) == key) {
        return position;
      }
    }
  }

  private ScratchFile grow() throws IOException {
    ScratchFile larger = new ScratchFile(scratchDir);
    long oldSlots = slotCount;
    try (ScratchFile old = file) {
      file = larger;
      slotCount = Math.max(INITIAL_SLOTS, 4 * oldSlots);
      for (long first = 0; old != null && first < oldSlots; first += INITIAL_SLOTS) {
        ByteBuffer batch = ByteBuffer.allocate(INITIAL_SLOTS * SLOT_BYTES);
        old.read(batch, first * SLOT_BYTES);
        for (int offset = 0; offset < batch.capacity(); offset += SLOT_BYTES) {
          if (batch.getLong(offset + Long.BYTES) != 0) {
            store(larger, batch.getLong(offset), batch.getLong(offset + Long.BYTES));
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
