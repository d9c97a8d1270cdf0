package io.skep.state;

import java.util.List;

/**
 * What a manager needs in place of the events that have moved to the archive.
 *
 * @param view the swarm after the last of them
 * @param tree the right edge of the Merkle tree over them, in base64
 * @param destroyedKeys the objects whose keys they have destroyed, by persistence id
 */
public record ArchivedState(SwarmView view, String tree, List<String> destroyedKeys) {
  /** Copies the list. */
  public ArchivedState {
    destroyedKeys = List.copyOf(destroyedKeys);
  }
}
