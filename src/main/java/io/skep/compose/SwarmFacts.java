package io.skep.compose;

import io.skep.model.Default;
import io.skep.model.Feature;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The facts about a swarm that affect how a Compose file is converted.
 *
 * @param features whether the swarm's data format version allows a feature
 * @param defaults whether the swarm has adopted a default behaviour of a newer Skep release
 * @param hosts the nodes' host names; the first is the default for services bound to one host
 * @param hostOf the host of a task of each service of the stack, by full service name
 * @param ports the ports that services outside the stack publish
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

  public SwarmFacts {
    hosts = List.copyOf(hosts);
    hostOf = Map.copyOf(hostOf);
    ports = Set.copyOf(ports);
  }

  /** Whether a new stack follows Compose's rules, unless its files are written for Swarm. */
  boolean defaultsToCompose() {
    return defaults.test(Default.COMPOSE_SEMANTICS);
  }
}
