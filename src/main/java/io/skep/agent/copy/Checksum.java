package io.skep.agent.copy;

import java.time.Instant;

/**
 * Hashes directory entries. The sum of the hashes, which does not depend on their order, lets the
 * receiver of a copied tree detect a missing, extra or different entry in a directory.
 */
final class Checksum {
  private Checksum() {}

  /**
   * Hashes an entry, with its attributes if {@code exact}. That must be false while the tree may
   * change, because the hard links of one file can then be seen with different attributes.
   */
  static long of(String name, Status status, Owners owners, boolean exact) throws FileException {
    long sum = of(name);
    if (exact) {
      sum = mix(sum, status.mode());
      sum = mix(sum, owners.user(status.user()));
      sum = mix(sum, owners.group(status.group()));
      sum = mix(sum, Entry.sizeOf(status));
      Instant modified = status.modified();
      sum = mix(mix(sum, modified.getEpochSecond()), modified.getNano());
    }
    return sum;
  }

  /** Returns the hash of an entry's name only. */
  static long of(String name) {
    long sum = name.length();
    for (int at = 0; at < name.length(); at++) {
      sum = mix(sum, name.charAt(at));
    }
    return sum;
  }

  static long mix(long sum, long value) {
    long mixed = (sum + value + 1) * 0x9e3779b97f4a7c15L;
    return mixed ^ (mixed >>> 29);
  }
}
