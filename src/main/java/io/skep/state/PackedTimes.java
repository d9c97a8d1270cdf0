package io.skep.state;

import java.time.Instant;
import java.util.AbstractList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.RandomAccess;

/**
 * A compact, immutable queue of timestamps that shares all full blocks with its earlier versions.
 * An entry takes 16 bytes, compared with 56 in a persistent vector.
 */
final class PackedTimes extends AbstractList<Instant> implements RandomAccess {
  private static final int BLOCK_ENTRIES = 16;

  /** Pairs of epoch seconds and nanoseconds. Only the last block may be shorter. */
  private final long[][] blocks;

  /** How many entries at the start of the first block have been dropped. */
  private final int droppedCount;

  private final int size;

  private PackedTimes(long[][] blocks, int droppedCount, int size) {
    this.blocks = blocks;
    this.droppedCount = droppedCount;
    this.size = size;
  }

  static PackedTimes from(List<Instant> times) {
    if (times instanceof PackedTimes packed) {
      return packed;
    }
    long[][] blocks = new long[Math.ceilDiv(times.size(), BLOCK_ENTRIES)][];
    Arrays.setAll(
        blocks,
        block -> new long[2 * Math.min(BLOCK_ENTRIES, times.size() - block * BLOCK_ENTRIES)]);
    int position = 0;
    for (Instant time : times) {
      put(blocks, position++, time);
    }
    return new PackedTimes(blocks, 0, times.size());
  }

  private static void put(long[][] blocks, int position, Instant time) {
    blocks[position / BLOCK_ENTRIES][2 * (position % BLOCK_ENTRIES)] = time.getEpochSecond();
    blocks[position / BLOCK_ENTRIES][2 * (position % BLOCK_ENTRIES) + 1] = time.getNano();
  }

  /** Appends a timestamp, and drops the oldest one if the queue is full. */
  PackedTimes plus(Instant time, long maxSize) {
    int end = droppedCount + size;
    int last = end / BLOCK_ENTRIES;
    long[][] next = Arrays.copyOf(blocks, last + 1);
    next[last] =
        last == blocks.length ? new long[2] : Arrays.copyOf(blocks[last], blocks[last].length + 2);
    put(next, end, time);
    int first = size < maxSize ? droppedCount : droppedCount + 1;
    return new PackedTimes(
        Arrays.copyOfRange(next, first / BLOCK_ENTRIES, next.length),
        first % BLOCK_ENTRIES,
        end + 1 - first);
  }

  @Override
  public Instant get(int index) {
    int position = droppedCount + Objects.checkIndex(index, size);
    long[] block = blocks[position / BLOCK_ENTRIES];
    return Instant.ofEpochSecond(
        block[2 * (position % BLOCK_ENTRIES)], block[2 * (position % BLOCK_ENTRIES) + 1]);
  }

  @Override
  public int size() {
    return size;
  }
}
