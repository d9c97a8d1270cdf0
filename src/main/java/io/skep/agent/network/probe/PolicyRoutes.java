package io.skep.agent.network.probe;

import io.skep.agent.netlink.Address;
import io.skep.agent.netlink.Links;
import io.skep.agent.netlink.Links.Link;
import io.skep.agent.netlink.Netlink;
import io.skep.agent.netlink.Route;
import io.skep.agent.netlink.RoutingRule;
import io.skep.agent.network.datapath.HostRouting;
import io.skep.agent.network.probe.FirewallProbe.Endpoint;
import io.skep.agent.network.probe.FirewallProbe.TrafficKind;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Finds other programs' routing rules that divert packets between external clients and tasks. No
 * node can send as such a client, so the kernel is asked how it would route the packets.
 *
 * @param problems messages for the operator
 * @param certain false if the result may depend on firewall marks, which only real packets get
 */
record PolicyRoutes(List<String> problems, boolean certain) {
  /** Checks the IPv4 probes (test connections) from the internet to a published port of a task. */
  static PolicyRoutes check(List<FirewallProbe> probes) throws IOException {
    try (Netlink kernel = Netlink.open(0, Netlink.NETLINK_ROUTE)) {
      List<RoutingRule> foreignRules =
          RoutingRule.read(kernel).stream().filter(rule -> !HostRouting.isOurs(rule)).toList();
      Links links = Links.read(kernel);
      Set<String> problems = new LinkedHashSet<>();
      for (FirewallProbe probe : probes) {
        if (probe.kind() == TrafficKind.MESH_FROM_CLIENT // to a port of the routing mesh
            && FirewallProbePlan.isInternetClient(probe.from())
            && !probe.from().isIpv6()
            && FirewallProbePlan.GATEWAY_BRIDGES.contains(probe.dnatTarget().device())) {
          problem(kernel, links, probe).ifPresent(problems::add);
        }
      }
      return new PolicyRoutes(
          List.copyOf(problems), foreignRules.stream().allMatch(rule -> rule.markMask() == 0));
    }
  }

  private static Optional<String> problem(Netlink kernel, Links links, FirewallProbe probe)
      throws IOException {
    Endpoint client = probe.from();
    Endpoint task = probe.dnatTarget(); // the destination after DNAT
    Route hostRoute = route(kernel, links, probe.to(), client).orElse(null);
    if (hostRoute == null || hostRoute.device() != deviceIndex(links, client)) {
      return Optional.empty(); // The host itself cannot reply there, as with a full-tunnel VPN.
    }
    boolean arrives =
        route(kernel, links, client, task)
            .filter(it -> it.device() == deviceIndex(links, task))
            .isPresent();
    // The same table also counts, because a multipath route has several devices.
    boolean returns =
        route(kernel, links, task, client)
            .filter(it -> it.device() == hostRoute.device() || it.table() == hostRoute.table())
            .isPresent();
    return arrives && returns
        ? Optional.empty()
        : Optional.of(
            "its routing rules (ip rule) divert the packets between clients on %s and tasks in %s"
                .formatted(client.device(), task.device()));
  }

  private static Optional<Route> route(Netlink kernel, Links links, Endpoint from, Endpoint to)
      throws IOException {
    return Route.lookUp(
        kernel, Address.of(from.address()), deviceIndex(links, from), Address.of(to.address()));
  }

  private static int deviceIndex(Links links, Endpoint end) {
    return links.named(end.device()).map(Link::index).orElse(0);
  }
}
