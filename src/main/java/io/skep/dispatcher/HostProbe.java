package io.skep.dispatcher;

import io.skep.model.NodeId;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/** Probes hosts, to tell a failed host from one where only the Skep daemon has failed. */
public interface HostProbe {
  /** Starts to probe the given nodes at their IP addresses, and no others; does not block. */
  void probe(Map<NodeId, String> hosts);

  /** Whether the node's host has answered a recent probe. */
  boolean hasAnswered(NodeId node);

  /**
   * Returns the probed nodes whose Skep daemon is gone: the probe timed out or was refused. A
   * refusal does not count for a node with an agent session, as it may use another port.
   */
  default Set<NodeId> nodesWithoutDaemon(Predicate<NodeId> hasSession) {
    return Set.of();
  }
}
