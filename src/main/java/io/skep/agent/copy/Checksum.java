package io.skep.agent.copy;

import java.time.Instant;

/**
 * Sums up the entries of one directory in any order, by which the receiver finds one that is
 * missing, extra or different.
 */
final class Checksum {
  private Checksum() {}

  /**
   * Returns what an entry adds to the sum.
   *
   * @param exact whether more than the name counts. While a tree changes, the names of one file can
   *     be seen with different attributes.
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

  /** Returns what an entry adds of which only the name counts. */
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
