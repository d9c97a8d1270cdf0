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
  static long of(String name, FileStatus status, IdMapping idMapping, boolean exact)
      throws FileException {
    long hash = of(name);
    if (exact) {
      hash = mix(hash, status.mode());
      hash = mix(hash, idMapping.user(status.user()));
      hash = mix(hash, idMapping.group(status.group()));
      hash = mix(hash, Entry.sizeOf(status));
      Instant modified = status.modified();
      hash = mix(mix(hash, modified.getEpochSecond()), modified.getNano());
    }
    return hash;
  }

  static long of(String name) {
    long hash = name.length();
    for (int i = 0; i < name.length(); i++) {
      hash = mix(hash, name.charAt(i));
    }
    return hash;
  }

  static long mix(long hash, long value) {
    long mixed = (hash + value + 1) * 0x9e3779b97f4a7c15L;
    return mixed ^ (mixed >>> 29);
  }
}
