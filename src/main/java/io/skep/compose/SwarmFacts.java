package io.skep.compose;

import io.skep.model.Default;
import io.skep.model.Feature;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * What the meaning of a Compose file depends on in a swarm.
 *
 * @param features those that its format allows
 * @param defaults those that it has
 * @param hasNetwork whether it has a network with a name
 * @param hosts the host names of its nodes; first the one for services that must stay on one node
 * @param hostOf where a task of each service of the stack runs, by the service's full name
 * @param ports those that services outside of the stack publish
 */
public record SwarmFacts(
    Predicate<Feature> features,
    Predicate<Default> defaults,
    Predicate<String> hasNetwork,
    List<String> hosts,
    Map<String, String> hostOf,
    Set<Long> ports) {
  /** A swarm that has every network, and whose nodes are not known. */
  public static final SwarmFacts ANY =
      new SwarmFacts(_ -> true, _ -> true, _ -> true, List.of(), Map.of(), Set.of());

  /** Copies the collections. */
  public SwarmFacts {
    hosts = List.copyOf(hosts);
    hostOf = Map.copyOf(hostOf);
    ports = Set.copyOf(ports);
  }

  boolean readsAsCompose() {
    return defaults.test(Default.COMPOSE_READING);
  }
}
