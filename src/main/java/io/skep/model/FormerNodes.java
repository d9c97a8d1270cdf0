package io.skep.model;

import java.util.Map;
import java.util.Set;

/**
 * What a restore tells the agent of the new manager, so that it recognises containers that the
 * swarm has left on its host.
 *
 * @param nodes the IDs of the nodes before the restore
 * @param services the IDs of the services, each with its stop grace period in nanoseconds, or 0 for
 *     the default
 */
public record FormerNodes(Set<String> nodes, Map<String, Long> services) {
  /** The name of its JSON file in the agent's folder. */
  public static final String FILE = "former-nodes";

  /** Of a node that was not created by a restore. */
  public static final FormerNodes NONE = new FormerNodes(Set.of(), Map.of());

  /** Copies the collections. */
  public FormerNodes {
    nodes = Set.copyOf(nodes);
    services = Map.copyOf(services);
  }
}
