package io.skep.audit.proof;

import java.util.ArrayList;
import java.util.List;

/**
 * What is needed of a tree to add leaves to it and to know its root: the hashes of the complete
 * subtrees that it consists of, at most one for each height. Not thread-safe.
 */
public final class CompactRange {
  private final List<Hash> peaks;
  private long size;

  private CompactRange(long size, List<Hash> peaks) {
    this.size = size;
    this.peaks = new ArrayList<>(peaks);
  }

  /** Receives the hashes of complete subtrees. */
  @FunctionalInterface
  public interface Subtrees {
    /**
     * Called for each leaf, and for each subtree that it completes.
     *
     * @param height 0 for a leaf
     * @param index of the subtree among those of its height, from 0
     */
    void complete(int height, long index, Hash hash);
  }

  /** A tree without leaves. */
  public static CompactRange empty() {
    return new CompactRange(0, List.of());
  }

  /**
   * A tree that continues an earlier one.
   *
   * @param size how many leaves it has
   * @param peaks the {@link #peaks} of the earlier one
   */
  public static CompactRange of(long size, List<Hash> peaks) {
    if (size < 0 || peaks.size() != Long.bitCount(size)) {
      throw new IllegalArgumentException(
          "peaks: %d for %d leaves (expected: %d)"
              .formatted(peaks.size(), size, Long.bitCount(size)));
    }
    return new CompactRange(size, peaks);
  }

  /** Returns a copy that changes independently. */
  public CompactRange copy() {
    return new CompactRange(size, peaks);
  }

  /** Adds a leaf. */
  public void append(Hash leaf) {
    append(leaf, (height, index, hash) -> {});
  }

  /** Adds a leaf and reports what it completes, from the leaf upwards. */
  public void append(Hash leaf, Subtrees subtrees) {
    Hash hash = leaf;
    int height = 0;
    long index = size++;
    subtrees.complete(height, index, hash);
    while ((index & 1) == 1) {
      hash = Hash.node(peaks.removeLast(), hash);
      height++;
      index >>= 1;
      subtrees.complete(height, index, hash);
    }
    peaks.add(hash);
  }

  /** How many leaves there are. */
  public long size() {
    return size;
  }

  /** The complete subtrees, from the largest, which is the leftmost, to the smallest. */
  public List<Hash> peaks() {
    return List.copyOf(peaks);
  }

  /** The root of the tree. */
  public Hash root() {
    return peaks.reversed().stream()
        .reduce((right, left) -> Hash.node(left, right))
        .orElse(Hash.EMPTY);
  }
}
