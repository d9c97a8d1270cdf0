package io.skep.api.gate;

import io.skep.model.NodeId;
import java.util.List;
import java.util.Optional;

/**
 * The status of this Skep daemon as a node. The ID and the advertised address are empty outside a
 * swarm, the ID also while the swarm is locked. The error is empty if nothing is wrong.
 */
public record LocalNodeStatus(
    Optional<NodeId> node, String address, String error, List<Manager> managers) {
  public static final LocalNodeStatus NOT_IN_SWARM =
      new LocalNodeStatus(Optional.empty(), "", "", List.of());

  public static final String LOCKED_ERROR = ManagerGate.LOCKED;

  /** The start of the error of a manager that has not read its log yet. */
  public static final String LOG_UNREAD_ERROR =
      "This manager has not read the events of its swarm yet";

  public static final String ALREADY_IN_SWARM_ERROR = ManagerGate.ALREADY_IN_SWARM;
  public static final String NOT_IN_SWARM_ERROR = ManagerGate.NOT_IN_SWARM;

  public static LocalNodeStatus of(NodeId node, String address) {
    return new LocalNodeStatus(Optional.of(node), address, "", List.of());
  }

  public LocalNodeStatus {
    managers = List.copyOf(managers);
  }

  /** A manager's node ID (empty if unknown), and the host and port at which nodes connect to it. */
  public record Manager(String node, String address) {}
}
