package io.skep.agent.network.datapath;

import io.skep.agent.engine.OverlayNames;
import io.skep.agent.netlink.Links;
import io.skep.protocol.OverlayNetwork;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The overlay networks whose gateway address is in the {@link GatewayNamespace}: all except those
 * created by release 0.2.0, where the host itself has that address.
 *
 * @param pid the namespace's process; 0 if there are no such networks
 */
public record Gateways(long pid, List<OverlayNetwork> networks) {
  public static final Gateways NONE = new Gateways(0, List.of());

  /** The name of the host's end of the veth pair from a network's bridge to the namespace. */
  static String vethName(OverlayNetwork network) {
    return "skep" + network.vxlan();
  }

  static boolean isVethName(String device) {
    return device.matches("skep[0-9]+");
  }

  /** The MAC address of a network's gateway, which is the same on every node. */
  static String mac(OverlayNetwork network) {
    return OverlayNames.mac(OverlayNames.gateway(network));
  }

  /** Whether the host itself has the address of this network's gateway. */
  static boolean isOnHost(OverlayNetwork network, Links host) {
    return host.named(OverlayNames.bridgeDevice(network.vxlan()))
        .filter(bridge -> bridge.hasAddress(OverlayNames.gateway(network)))
        .isPresent();
  }

  public Set<String> ids() {
    return networks.stream().map(OverlayNetwork::id).collect(Collectors.toSet());
  }
}
