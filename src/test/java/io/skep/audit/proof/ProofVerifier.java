package io.skep.audit.proof;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/** Verifies the proofs of RFC 9162, as a client of the routes for proofs does. */
public final class ProofVerifier {
  private ProofVerifier() {}

  /** Whether the proof shows that the tree has this leaf. */
  public static boolean includes(long leaf, Hash hash, long size, Hash root, List<Hash> proof) {
    if (leaf < 0 || leaf >= size) {
      return false;
    }
    long at = leaf;
    long last = size - 1;
    Hash found = hash;
    for (Hash next : proof) {
      if (last == 0) {
        return false;
      }
      if ((at & 1) == 1 || at == last) {
        found = Hash.ofChildren(next, found);
        int zeros = Long.numberOfTrailingZeros(at);
        at >>= zeros;
        last >>= zeros;
      } else {
        found = Hash.ofChildren(found, next);
      }
      at >>= 1;
      last >>= 1;
    }
    return last == 0 && found.equals(root);
  }

  /** Whether the proof shows that the second tree begins with the leaves of the first. */
  public static boolean connects(long from, Hash fromRoot, long to, Hash toRoot, List<Hash> proof) {
    if (from < 0 || from > to) {
      return false;
    }
    if (from == to || from == 0) {
      return proof.isEmpty() && fromRoot.equals(from == 0 ? Hash.EMPTY : toRoot);
    }
    Deque<Hash> left = new ArrayDeque<>(proof);
    if (Long.bitCount(from) == 1) {
      left.addFirst(fromRoot);
    }
    if (left.isEmpty()) {
      return false;
    }
    int zeros = Long.numberOfTrailingZeros(from);
    long at = (from - 1) >> zeros;
    long last = (to - 1) >> zeros;
    Hash older = left.removeFirst();
    Hash newer = older;
    for (Hash next : left) {
      if (last == 0) {
        return false;
      }
      if ((at & 1) == 1 || at == last) {
        older = Hash.ofChildren(next, older);
        newer = Hash.ofChildren(next, newer);
        int skipped = Long.numberOfTrailingZeros(at);
        at >>= skipped;
        last >>= skipped;
      } else {
        newer = Hash.ofChildren(newer, next);
      }
      at >>= 1;
      last >>= 1;
    }
    return last == 0 && older.equals(fromRoot) && newer.equals(toRoot);
  }
}
