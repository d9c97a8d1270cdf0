package io.skep.audit.proof;

/** Looks up the hashes of a stored Merkle tree. */
@FunctionalInterface
public interface SubtreeHashes {
  /** The hash of the complete subtree with this 0-based index among those of a height (leaf: 0). */
  Hash hash(int height, long index);
}
