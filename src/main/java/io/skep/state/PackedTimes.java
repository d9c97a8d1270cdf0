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
  private static final int BLOCK = 16;

  /** Pairs of epoch seconds and nanoseconds. Only the last block may be shorter. */
  private final long[][] blocks;

  /** How many entries at the start of the first block have been dropped. */
  private final int skipped;

  private final int size;

  private PackedTimes(long[][] blocks, int skipped, int size) {
    this.blocks = blocks;
    this.skipped = skipped;
    this.size = size;
  }

  static PackedTimes from(List<Instant> times) {
    if (times instanceof PackedTimes packed) {
      return packed;
    }
    long[][] blocks = new long[Math.ceilDiv(times.size(), BLOCK)][];
    Arrays.setAll(blocks, at -> new long[2 * Math.min(BLOCK, times.size() - at * BLOCK)]);
    int place = 0;
    for (Instant time : times) {
      put(blocks, place++, time);
    }
    return new PackedTimes(blocks, 0, times.size());
  }

  private static void put(long[][] blocks, int place, Instant time) {
    blocks[place / BLOCK][2 * (place % BLOCK)] = time.getEpochSecond();
    blocks[place / BLOCK][2 * (place % BLOCK) + 1] = time.getNano();
  }

  /** Appends a timestamp, and drops the oldest one if the queue is full. */
  PackedTimes plus(Instant time, long most) {
    int end = skipped + size;
    int last = end / BLOCK;
    long[][] next = Arrays.copyOf(blocks, last + 1);
    next[last] =
        last == blocks.length ? new long[2] : Arrays.copyOf(blocks[last], blocks[last].length + 2);
    put(next, end, time);
    int first = size < most ? skipped : skipped + 1;
    return new PackedTimes(
        Arrays.copyOfRange(next, first / BLOCK, next.length), first % BLOCK, end + 1 - first);
  }

  @Override
  public Instant get(int index) {
    int place = skipped + Objects.checkIndex(index, size);
    long[] block = blocks[place / BLOCK];
    return Instant.ofEpochSecond(block[2 * (place % BLOCK)], block[2 * (place % BLOCK) + 1]);
  }

  @Override
  public int size() {
    return size;
  }
}
