package io.skep.state;

import io.skep.entity.network.Network;
import io.skep.model.EntityKind;
import io.skep.model.NetworkId;
import io.skep.model.NodeId;
import io.skep.model.Prefix;
import io.skep.model.spec.NetworkSpec.IpamPool;
import io.skep.model.spec.node.HostRoute;
import io.skep.model.spec.node.NodeDescription;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * A subnet of the named overlay network that overlaps a host route on some nodes, given by their
 * sorted host names. An overlap of ingress breaks nothing, as its addresses carry no traffic.
 */
public record SubnetOverlap(
    String network, boolean ingress, String subnet, HostRoute route, List<String> nodes) {
  /** How many nodes a warning lists, and how many overlaps a summary lists. */
  private static final int MAX_LISTED = 3;

  private static final Comparator<SubnetOverlap> ENGINE_ROUTES_FIRST =
      Comparator.comparing((SubnetOverlap each) -> !each.route().belongsToEngine())
          .thenComparing(SubnetOverlap::network)
          .thenComparing(SubnetOverlap::subnet)
          .thenComparing(each -> each.route().toString());

  public SubnetOverlap {
    nodes = List.copyOf(nodes);
  }

  /** Returns the overlaps in a swarm's state, except for ingress, which no container is in. */
  public static List<SubnetOverlap> all(SwarmView view) {
    return onNodes(view, view.nodes().keySet());
  }

  public static List<SubnetOverlap> onNodes(SwarmView view, Collection<NodeId> nodes) {
    List<NetworkId> networks = new ArrayList<>(view.shared().addresses().networks().keySet());
    view.shared().ingress().ifPresent(networks::remove);
    return findOverlaps(view, networks, nodes);
  }

  /** Returns the overlaps of one network; of the ingress network only if a user set its subnet. */
  public static List<SubnetOverlap> of(SwarmView view, NetworkId id) {
    Versioned<Network> network = view.shared().networks().get(id);
    List<IpamPool> requestedPools = network == null ? null : network.value().spec().pools();
    boolean harmless =
        view.shared().ingress().equals(Optional.of(id))
            && (requestedPools == null || requestedPools.isEmpty());
    return harmless ? List.of() : findOverlaps(view, List.of(id), view.nodes().keySet());
  }

  private static List<SubnetOverlap> findOverlaps(
      SwarmView view, List<NetworkId> networks, Collection<NodeId> nodes) {
    Map<HostRoute, Set<String>> routes = new LinkedHashMap<>();
    for (NodeId id : nodes) {
      NodeDescription host = view.node(id).map(each -> each.value().description()).orElse(null);
      if (host != null) {
        String name = Objects.requireNonNullElse(host.hostname(), id.value());
        host.routes().forEach(each -> routes.computeIfAbsent(each, _ -> new TreeSet<>()).add(name));
      }
    }
    Map<HostRoute, Prefix> prefixes = new LinkedHashMap<>();
    routes
        .keySet()
        .forEach(each -> Prefix.parse(each.subnet()).ifPresent(it -> prefixes.put(each, it)));
    NetworkId ingress = view.shared().ingress().orElse(null);
    List<SubnetOverlap> found = new ArrayList<>();
    for (NetworkId id : networks) {
      String name = view.shared().nameOf(EntityKind.NETWORK, id.value()).orElse(id.value());
      for (String subnet : subnets(view, id)) {
        Optional<Prefix> subnetPrefix = Prefix.parse(subnet);
        prefixes.forEach(
            (route, prefix) -> {
              if (subnetPrefix.filter(prefix::overlaps).isPresent()) {
                found.add(
                    new SubnetOverlap(
                        name, id.equals(ingress), subnet, route, List.copyOf(routes.get(route))));
              }
            });
      }
    }
    found.sort(ENGINE_ROUTES_FIRST);
    return found;
  }

  private static List<String> subnets(SwarmView view, NetworkId id) {
    return view.shared().addresses().of(id).stream()
        .flatMap(addresses -> addresses.pools().stream())
        .map(pool -> String.valueOf(pool.subnet()))
        .toList();
  }

  /** Describes the overlap and its consequence. "The engine" is the node's Docker Engine. */
  public String warning() {
    String nodeList = String.join(", ", nodes.subList(0, Math.min(MAX_LISTED, nodes.size())));
    nodeList += nodes.size() > MAX_LISTED ? " and " + (nodes.size() - MAX_LISTED) + " more" : "";
    String routeText =
        route.belongsToEngine()
            ? "the engine's network " + route.subnet()
            : "the route to " + route.subnet() + " through " + route.device();
    String consequence =
        route.belongsToEngine()
            ? ", so no container can join it there"
            : ", so its containers cannot reach the machines at the shared addresses";
    String text =
        "subnet %s of network %s overlaps %s on %s%s"
            .formatted(subnet, network, routeText, nodeList, ingress ? "" : consequence);
    // Masks control characters, because the nodes report these names themselves.
    return text.replaceAll("[\\p{Cc}\\p{Cf}]", "?");
  }

  /** Returns the first warnings as one text; empty if there are none. */
  public static String summary(List<SubnetOverlap> overlaps) {
    List<String> parts =
        new ArrayList<>(overlaps.stream().limit(MAX_LISTED).map(SubnetOverlap::warning).toList());
    if (overlaps.size() > MAX_LISTED) {
      parts.add("and " + (overlaps.size() - MAX_LISTED) + " more");
    }
    return String.join("; ", parts);
  }
}
