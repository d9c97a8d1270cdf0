package io.skep.ca;

import io.skep.model.NodeId;
import java.util.List;

/**
 * The swarm's managers and removed nodes, as a manager reports them. Nodes need this list because a
 * certificate stays valid after its node is demoted or removed.
 *
 * @param index the log index of the last node removal; send it in a request to get only later ones
 * @param removed the nodes removed since the requested index
 */
public record Roster(long index, List<NodeId> managers, List<NodeId> removed) {
  /** The initial value, before a manager has reported anything. */
  public static final Roster UNKNOWN = new Roster(0, List.of(), List.of());

  public Roster {
    managers = List.copyOf(managers);
    removed = List.copyOf(removed);
  }
}
