package io.skep.audit.proof;

import java.util.ArrayList;
import java.util.List;

/** Builds the Merkle proofs of RFC 9162, sections 2.1.3 and 2.1.4. Leaves count from 0. */
public final class MerkleProof {
  private final SubtreeHashes hashes;
  private final List<Hash> proof = new ArrayList<>();

  private MerkleProof(SubtreeHashes hashes) {
    this.hashes = hashes;
  }

  /** Proves that a leaf is in the tree of this size. */
  public static List<Hash> inclusion(long leaf, long size, SubtreeHashes hashes) {
    if (leaf < 0 || leaf >= size) {
      throw new IllegalArgumentException("leaf: " + leaf + " (expected: 0 to " + (size - 1) + ")");
    }
    MerkleProof builder = new MerkleProof(hashes);
    builder.addPath(leaf, 0, size);
    return builder.proof;
  }

  /** Proves that the tree of size {@code from} is a prefix of the tree of size {@code to}. */
  public static List<Hash> consistency(long from, long to, SubtreeHashes hashes) {
    if (from < 0 || from > to) {
      throw new IllegalArgumentException("size: " + from + " (expected: 0 to " + to + ")");
    }
    MerkleProof builder = new MerkleProof(hashes);
    if (from > 0) {
      builder.addSubproof(from, 0, to, true);
    }
    return builder.proof;
  }

  private void addPath(long leaf, long start, long end) {
    if (end - start == 1) {
      return;
    }
    long middle = start + splitPoint(end - start);
    if (leaf < middle) {
      addPath(leaf, start, middle);
      proof.add(root(middle, end));
    } else {
      addPath(leaf, middle, end);
      proof.add(root(start, middle));
    }
  }

  /** SUBPROOF of the RFC. {@code known} is its flag b: the verifier has this subtree's root. */
  private void addSubproof(long from, long start, long end, boolean known) {
    if (from == end) {
      if (!known) {
        proof.add(root(start, end));
      }
      return;
    }
    long middle = start + splitPoint(end - start);
    if (from <= middle) {
      addSubproof(from, start, middle, known);
      proof.add(root(middle, end));
    } else {
      addSubproof(from, middle, end, false);
      proof.add(root(start, middle));
    }
  }

  private Hash root(long start, long end) {
    long size = end - start;
    if (Long.bitCount(size) == 1) {
      int height = Long.numberOfTrailingZeros(size);
      return hashes.hash(height, start >> height);
    }
    long middle = start + splitPoint(size);
    return Hash.ofChildren(root(start, middle), root(middle, end));
  }

  /** Returns k of the RFC: the largest power of two that is smaller than the size. */
  private static long splitPoint(long size) {
    return Long.highestOneBit(size - 1);
  }
}
