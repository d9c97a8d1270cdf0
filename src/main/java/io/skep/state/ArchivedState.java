package io.skep.state;

import java.util.List;

/**
 * The state that a manager loads instead of replaying the events that were moved to the archive.
 *
 * @param view the swarm's state after the last archived event
 * @param tree the hashes needed to extend the Merkle tree over the archived events, in base64
 * @param destroyedKeys the persistence IDs of the objects whose encryption keys were destroyed
 */
public record ArchivedState(SwarmView view, String tree, List<String> destroyedKeys) {
  public ArchivedState {
    destroyedKeys = List.copyOf(destroyedKeys);
  }
}
