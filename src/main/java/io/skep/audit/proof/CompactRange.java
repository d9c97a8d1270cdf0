package io.skep.audit.proof;

import java.util.ArrayList;
import java.util.List;

/**
 * The minimal state for appending to a Merkle tree and computing its root: the root hashes
 * ("peaks") of its maximal complete subtrees, at most one per height. Not thread-safe.
 */
public final class CompactRange {
  private final List<Hash> peaks;
  private long size;

  private CompactRange(long size, List<Hash> peaks) {
    this.size = size;
    this.peaks = new ArrayList<>(peaks);
  }

  @FunctionalInterface
  public interface SubtreeListener {
    /** Called for each leaf (height 0) and subtree; the index is from 0 within its height. */
    void onComplete(int height, long index, Hash hash);
  }

  public static CompactRange empty() {
    return new CompactRange(0, List.of());
  }

  /** Restores a tree from its number of leaves and its {@link #peaks}. */
  public static CompactRange of(long size, List<Hash> peaks) {
    if (size < 0 || peaks.size() != Long.bitCount(size)) {
      throw new IllegalArgumentException(
          "peaks: %d for %d leaves (expected: %d)"
              .formatted(peaks.size(), size, Long.bitCount(size)));
    }
    return new CompactRange(size, peaks);
  }

  public CompactRange copy() {
    return new CompactRange(size, peaks);
  }

  public void append(Hash leaf) {
    append(leaf, (height, index, hash) -> {});
  }

  /** Appends a leaf and reports the subtrees that it completes, from the leaf upwards. */
  public void append(Hash leaf, SubtreeListener listener) {
    Hash hash = leaf;
    int height = 0;
    long index = size++;
    listener.onComplete(height, index, hash);
    while ((index & 1) == 1) {
      hash = Hash.ofChildren(peaks.removeLast(), hash);
      height++;
      index >>= 1;
      listener.onComplete(height, index, hash);
    }
    peaks.add(hash);
  }

  public long size() {
    return size;
  }

  /** Returns the roots of the complete subtrees, from the largest (leftmost) to the smallest. */
  public List<Hash> peaks() {
    return List.copyOf(peaks);
  }

  public Hash root() {
    return peaks.reversed().stream()
        .reduce((right, left) -> Hash.ofChildren(left, right))
        .orElse(Hash.EMPTY);
  }
}
