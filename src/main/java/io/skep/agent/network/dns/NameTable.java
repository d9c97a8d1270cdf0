package io.skep.agent.network.dns;

import io.skep.agent.engine.NetworkedContainer;
import io.skep.agent.engine.OverlayNames;
import io.skep.agent.network.dns.NetworkNames.Match;
import io.skep.agent.network.state.Endpoints;
import io.skep.protocol.NetworkUpdate.TaskEndpoint;
import io.skep.protocol.OverlayNetwork;
import java.net.InetAddress;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * The DNS names of all overlay networks that this node has. Large swarms change many times a
 * second, so a network's index is built only on its first lookup. Thread-safe.
 */
public final class NameTable {
  /** The order in which Docker searches the networks of a container. */
  private static final Comparator<OverlayNetwork> SEARCH_ORDER =
      Comparator.comparing(OverlayNetwork::internal).thenComparing(OverlayNetwork::name);

  private final Endpoints endpoints;
  private final Set<String> localNetworks;
  private final Map<String, NetworkNames> byNetwork = new ConcurrentHashMap<>();

  public NameTable(Endpoints endpoints, Collection<String> networks) {
    this.endpoints = endpoints;
    this.localNetworks = Set.copyOf(networks);
  }

  /** Finds a name without trailing dot, such as {@code db} or {@code db.NETWORK}; best first. */
  public List<Match> find(Collection<String> networks, String name) {
    String key = name.toLowerCase(Locale.ROOT);
    return Stream.concat(
            inSearchOrder(networks).map(names -> names.find(key)),
            inSearchOrder(networks).map(names -> names.findQualified(key)))
        .flatMap(Optional::stream)
        .sorted(Comparator.comparing(Match::rank))
        .toList();
  }

  Optional<String> reverseLookup(Collection<String> networks, InetAddress address) {
    return inSearchOrder(networks)
        .flatMap(names -> names.reverseLookup(address).stream())
        .findFirst();
  }

  boolean hasAnyNetwork(Collection<String> networks) {
    return networks.stream().anyMatch(localNetworks::contains);
  }

  /** Describes the container that has an address, from the managers' state alone. */
  Optional<NetworkedContainer> containerAt(String address) {
    List<TaskEndpoint> tasks = List.copyOf(endpoints.state().tasks().values());
    return tasks.stream()
        .filter(
            task -> localNetworks.stream().anyMatch(id -> address.equals(task.addresses().get(id))))
        .findFirst()
        .map(
            found -> {
              // A container that is not a task has a separate entry for each of its networks.
              Map<String, String> addresses = new HashMap<>();
              tasks.stream()
                  .filter(
                      each -> each.node().equals(found.node()) && each.name().equals(found.name()))
                  .forEach(each -> addresses.putAll(each.addresses()));
              return new NetworkedContainer(
                  found.id(),
                  found.name(),
                  "",
                  0,
                  addresses,
                  Map.of(),
                  Map.of(),
                  Set.of(),
                  true,
                  List.of(),
                  Map.of(),
                  "",
                  List.of(),
                  List.of());
            });
  }

  boolean isInternal(String network) {
    OverlayNetwork known = endpoints.state().networks().get(network);
    return known != null && known.internal();
  }

  /** Whether the container's {@code resolver}, the DNS address it was created with, is usable. */
  boolean isReachableFrom(NetworkedContainer container, Set<String> hostAddresses) {
    return container.resolver().equals(OverlayNames.NAME_SERVER)
        ? hostAddresses.contains(OverlayNames.NAME_SERVER)
        : container.addresses().keySet().stream()
            .map(endpoints.state().networks()::get)
            .anyMatch(
                each -> each != null && OverlayNames.gateway(each).equals(container.resolver()));
  }

  private Stream<NetworkNames> inSearchOrder(Collection<String> networks) {
    return networks.stream()
        .filter(localNetworks::contains)
        .flatMap(id -> Optional.ofNullable(endpoints.state().networks().get(id)).stream())
        .sorted(SEARCH_ORDER)
        .map(each -> byNetwork.computeIfAbsent(each.id(), id -> new NetworkNames(endpoints, each)));
  }
}
