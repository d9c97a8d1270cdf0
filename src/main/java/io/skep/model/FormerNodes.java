package io.skep.model;

import java.util.Map;
import java.util.Set;

/**
 * The swarm's node IDs and services before a restore from backup. The new manager's agent uses them
 * to recognise containers that the old swarm left on its host.
 *
 * @param services each service's stop grace period in nanoseconds (0 for the default), by ID
 */
public record FormerNodes(Set<String> nodes, Map<String, Long> services) {
  /** The name of the JSON file with this record, in the agent's directory. */
  public static final String FILE = "former-nodes";

  /** The value for a node that was not created by a restore. */
  public static final FormerNodes NONE = new FormerNodes(Set.of(), Map.of());

  public FormerNodes {
    nodes = Set.copyOf(nodes);
    services = Map.copyOf(services);
  }
}
