package io.skep.agent.network.datapath;

import io.skep.agent.engine.OverlayNames;
import io.skep.agent.netlink.Links;
import io.skep.agent.network.state.NetworkState;
import io.skep.protocol.OverlayNetwork;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * The overlay networks that exist on this node's Docker Engine and that the node can use.
 *
 * @param gateways those networks whose gateway is in a separate network namespace, not on the host
 * @param host the host's network devices
 */
public record NodeLayout(List<OverlayNetwork> networks, Gateways gateways, Links host) {
  public static final NodeLayout NONE = new NodeLayout(List.of(), Gateways.NONE, Links.NONE);

  /** Inspects the host, and creates the {@link GatewayNamespace} if it is needed. */
  public static NodeLayout find(NetworkState state, Predicate<OverlayNetwork> usable)
      throws IOException, InterruptedException {
    Links host = Links.read(0); // 0: in this thread's network namespace
    List<OverlayNetwork> networks =
        state.networks().values().stream()
            .filter(network -> host.named(OverlayNames.bridgeDevice(network.vxlan())).isPresent())
            .filter(usable)
            .toList();
    List<OverlayNetwork> inNamespace =
        networks.stream().filter(network -> !Gateways.isOnHost(network, host)).toList();
    Gateways gateways =
        inNamespace.isEmpty()
            ? Gateways.NONE
            : new Gateways(GatewayNamespace.ensure(), inNamespace);
    return new NodeLayout(networks, gateways, host);
  }

  /** The bridges' device indexes, which change when the engine re-creates a network. */
  public List<Integer> bridgeIndexes() {
    return networks.stream()
        .flatMap(network -> host.named(OverlayNames.bridgeDevice(network.vxlan())).stream())
        .map(Links.Link::index)
        .toList();
  }

  /** The host addresses that must serve DNS for networks whose gateway is on the host. */
  public Set<String> hostNameServers() {
    Set<String> addresses = new TreeSet<>();
    for (OverlayNetwork network : networks) {
      if (!gateways.networks().contains(network)) {
        addresses.add(OverlayNames.NAME_SERVER);
        addresses.add(
            network.internal() ? OverlayNames.gateway(network) : OverlayNames.NAME_SERVER);
      }
    }
    return addresses;
  }
}
