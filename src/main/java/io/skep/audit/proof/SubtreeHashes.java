package io.skep.audit.proof;

/** Looks up the hashes of a stored Merkle tree. */
@FunctionalInterface
public interface SubtreeHashes {
  /**
   * The hash of a complete subtree.
   *
   * @param height 0 for a leaf
   * @param index of the subtree among those of its height, from 0
   */
  Hash hash(int height, long index);
}
