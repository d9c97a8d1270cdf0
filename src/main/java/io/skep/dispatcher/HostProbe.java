package io.skep.dispatcher;

import io.skep.model.NodeId;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/** Probes hosts, to distinguish a failed host from one where only the daemon has failed. */
public interface HostProbe {
  /**
   * Starts to probe these hosts; does not block.
   *
   * @param hosts all nodes to probe now, each with its IP address
   */
  void ask(Map<NodeId, String> hosts);

  /** Whether the node's host has answered a recent probe. */
  boolean answers(NodeId node);

  /**
   * The probed nodes whose daemons are not there: the probe was left waiting, or refused.
   *
   * @param hasSession a refusal does not count for such a node, whose gossip may have another port
   */
  default Set<NodeId> absent(Predicate<NodeId> hasSession) {
    return Set.of();
  }
}
