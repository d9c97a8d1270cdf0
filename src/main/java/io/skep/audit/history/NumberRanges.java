package io.skep.audit.history;

import java.util.stream.Stream;

/**
 * Splits a span of numbers into batches that double in size, so that a reader that stops early
 * wastes little, and one that continues needs few reads.
 */
final class NumberRanges {
  private static final long MIN_BATCH_SIZE = 2;
  private static final long MAX_BATCH_SIZE = 512;

  private NumberRanges() {}

  /** Both bounds are inclusive. */
  record Range(long from, long to) {
    private long nextSize() {
      return Math.min(MAX_BATCH_SIZE, 2 * (to - from + 1));
    }
  }

  static Stream<Range> upwards(long lowest, long highest) {
    return Stream.iterate(
        new Range(lowest, lowest + MIN_BATCH_SIZE - 1),
        range -> range.from() <= highest,
        range -> new Range(range.to() + 1, range.to() + range.nextSize()));
  }

  static Stream<Range> downwards(long highest, long lowest) {
    return Stream.iterate(
            new Range(highest - MIN_BATCH_SIZE + 1, highest),
            range -> range.to() >= lowest,
            range -> new Range(range.from() - range.nextSize(), range.from() - 1))
        .map(range -> new Range(Math.max(lowest, range.from()), range.to()));
  }
}
