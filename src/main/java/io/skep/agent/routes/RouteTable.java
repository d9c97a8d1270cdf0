package io.skep.agent.routes;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.agent.engine.OverlayNames;
import io.skep.agent.netlink.Route;
import io.skep.model.Prefix;
import io.skep.model.spec.node.HostRoute;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Extracts the subnets that overlay networks must avoid from kernel and Docker listings. */
final class RouteTable {
  /** Shorter prefixes act as a default route, such as the two /1 routes that a VPN adds. */
  private static final int MIN_PREFIX_LENGTH = 7;

  private static final Pattern OWN_DEVICE = Pattern.compile("(ov|vx)[0-9]+|vxm|skep.*");

  /** Loopback, link-local and multicast addresses, and those of the routing mesh. */
  private static final List<Prefix> RESERVED =
      Stream.of(
              "127.0.0.0/8",
              "169.254.0.0/16",
              "224.0.0.0/3",
              "::1/128",
              "fe80::/10",
              "ff00::/8",
              "fd53:6b65:7000::/44")
          .map(each -> Prefix.parse(each).orElseThrow())
          .toList();

  private RouteTable() {}

  /** Returns the subnets in the engine's list of networks, without those of overlay networks. */
  static List<HostRoute> ofEngine(JsonNode networks) {
    return networks
        .valueStream()
        .filter(each -> !each.path("Driver").asText().equals("overlay"))
        .filter(each -> !OverlayNames.isOverlayBridge(bridge(each)))
        .flatMap(each -> each.at("/IPAM/Config").valueStream())
        .map(pool -> HostRoute.forEngineNetwork(pool.path("Subnet").asText()))
        .filter(RouteTable::isRelevant)
        .toList();
  }

  private static String bridge(JsonNode network) {
    return network.path("Options").path(OverlayNames.BRIDGE_NAME_OPTION).asText();
  }

  /** Returns the host's routed subnets, plus its own IPv4 addresses outside on-link ones. */
  static List<HostRoute> ofHost(List<Route> all, Map<Integer, String> deviceNames) {
    List<HostRoute> routes = new ArrayList<>();
    List<HostRoute> localAddresses = new ArrayList<>();
    for (Route each : all) {
      String device = deviceNames.getOrDefault(each.device(), "");
      // The last argument, onLink, is whether the host itself has an address in the subnet.
      HostRoute route =
          new HostRoute(each.to().toString(), device, each.kind() != Route.Kind.ORDINARY);
      if (each.kind() != Route.Kind.BLACKHOLE
          && !device.isEmpty()
          && !OWN_DEVICE.matcher(device).matches()
          && isRelevant(route)) {
        (each.kind() == Route.Kind.LOCAL ? localAddresses : routes).add(route);
      }
    }
    List<Prefix> onLinkSubnets =
        routes.stream().filter(HostRoute::onLink).map(RouteTable::prefix).toList();
    localAddresses.removeIf(each -> !prefix(each).ipv4());
    localAddresses.removeIf(
        each -> onLinkSubnets.stream().anyMatch(link -> link.contains(prefix(each))));
    routes.addAll(localAddresses);
    return routes;
  }

  private static boolean isRelevant(HostRoute route) {
    return Prefix.parse(route.subnet())
        .filter(prefix -> prefix.bits() >= MIN_PREFIX_LENGTH)
        .filter(prefix -> RESERVED.stream().noneMatch(reserved -> reserved.contains(prefix)))
        .isPresent();
  }

  /** Parses the subnet of a route that this class has returned, which is always valid. */
  static Prefix prefix(HostRoute route) {
    return Prefix.parse(route.subnet()).orElseThrow();
  }
}
