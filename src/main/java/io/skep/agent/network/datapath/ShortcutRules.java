package io.skep.agent.network.datapath;

import io.skep.agent.engine.OverlayNames;
import io.skep.agent.netlink.Links;
import io.skep.agent.netlink.Links.Link;
import io.skep.model.spec.NetworkSpec.IpamPool;
import io.skep.protocol.OverlayNetwork;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Writes the nftables netdev chains of {@link Shortcuts}, which forward overlay frames past the
 * host's firewall. Every frame passes one, so they are short. Words in capitals are placeholders.
 * Until a new container has its own DNAT rules for virtual IPs, its network's gateway does the
 * DNAT. These "early" connections get source ports in the range EARLY.
 */
final class ShortcutRules {
  /**
   * A cheap prefilter for {@link VirtualIps#GATEWAY_NAT_PORTS} at the offsets of the destination
   * port and of the ping ID. The kernel has a fast path for comparing four bytes under a mask.
   */
  private static final String GATEWAY_REPLY_PREFILTER =
      """
      @th,0,32 & 0xfc00 == 0xf000 jump early_BRIDGE
      @th,32,32 & 0xfc000000 == 0xf0000000 jump early_BRIDGE
      """;

  /** Sends replies back through the gateway if {@link VirtualIps#gatewayTable} did their DNAT. */
  private static final String GATEWAY_REPLY_CHAIN =
      """
      chain early_BRIDGE {
      meta l4proto { tcp, udp, sctp } th dport EARLY goto gateway_BRIDGE
      icmp type echo-reply icmp id EARLY goto gateway_BRIDGE
      icmpv6 type echo-reply icmpv6 id EARLY goto gateway_BRIDGE
      }
      """;

  /**
   * The MAC addresses that have just sent frames, on this node (here) and on others (there). Frames
   * between them skip the bridge. The kernel fills these sets, so they stay correct for a container
   * that restarts while the Skep daemon is down.
   */
  private static final String RECENT_SENDERS =
      """
      map here_BRIDGE { type ether_addr : iface_index; flags dynamic, timeout; timeout 250ms; }
      set there_BRIDGE { type ether_addr; flags dynamic, timeout; timeout 250ms; }
      """;

  private static final String TO_VXLAN =
      "ether daddr @there_BRIDGE add @here_BRIDGE { ether saddr : iif } fwd to \"VXLAN\"\n";

  /** Does not learn the gateway's MAC address, which is the same on all nodes. */
  private static final String FROM_VXLAN =
      """
      ether saddr != GATEWAY add @there_BRIDGE { ether saddr }
      fwd to ether daddr map @here_BRIDGE
      """;

  /** Skips ARP, from which (and from multicast) the bridge learns where containers are. */
  private static final String VIA_BRIDGE_DEVICE = "meta protocol != arp fwd to \"BRIDGE\"\n";

  private ShortcutRules() {}

  /** Returns chains that drop a bridge's frames to the host. Their names have its ifindex. */
  static String guardChains(Gateways gateways, Links devices) {
    return gateways.networks().stream()
        .flatMap(network -> devices.named(OverlayNames.bridgeDevice(network.vxlan())).stream())
        .map(
            bridge ->
                "chain bridge%d { type filter hook ingress device \"%s\" priority 0; policy drop; }\n"
                    .formatted(bridge.index(), bridge.name()))
        .collect(Collectors.joining());
  }

  /** Returns all chains, given the addresses of this node's containers by network ID. */
  static String allChains(Gateways gateways, Map<String, Set<String>> addresses, Links devices) {
    StringBuilder text = new StringBuilder(guardChains(gateways, devices));
    for (OverlayNetwork network : gateways.networks()) {
      Set<String> localAddresses = addresses.getOrDefault(network.id(), Set.of());
      devices
          .named(OverlayNames.bridgeDevice(network.vxlan()))
          .ifPresent(
              bridge ->
                  text.append(
                      chains(network, localAddresses, devices.bridgePorts(bridge))
                          .replace("EARLY", VirtualIps.GATEWAY_NAT_PORTS)
                          .replace("VXLAN", OverlayNames.vxlanDevice(network.vxlan()))
                          .replace("GATEWAY", Gateways.mac(network))
                          .replace("BRIDGE", bridge.name())));
    }
    return text.toString();
  }

  private static String chains(
      OverlayNetwork network, Set<String> localAddresses, List<Link> ports) {
    StringBuilder text = new StringBuilder("chain gateway_BRIDGE {\n");
    for (IpamPool pool : network.pools()) {
      // Skips fragments: only the first has a port, and the gateway would wait for the others.
      text.append(
          pool.hasIpv4Subnet() ? "ip frag-off & 0x3fff == 0 ip" : "exthdr frag missing ip6");
      text.append(" daddr %s ether daddr set %s\n".formatted(pool.subnet(), Gateways.mac(network)));
    }
    text.append("}\n").append(GATEWAY_REPLY_CHAIN).append(RECENT_SENDERS);
    for (Link port : ports) {
      if (port.name().matches("[\\w.-]+")) {
        text.append("chain port").append(port.index());
        text.append(" { type filter hook ingress device \"" + port.name() + "\" priority 0;\n");
        text.append(rules(network, localAddresses, port.name(), ports)).append("}\n");
      }
    }
    return text.toString();
  }

  private static String rules(
      OverlayNetwork network, Set<String> localAddresses, String port, List<Link> ports) {
    String device = OverlayNames.vxlanDevice(network.vxlan());
    if (port.equals(device)) {
      // Only frames for local MACs: two nodes with stale entries would bounce other frames forever.
      String localMacMatch =
          Stream.concat(
                  Stream.of(Gateways.mac(network)), localAddresses.stream().map(OverlayNames::mac))
              .collect(Collectors.joining(", ", "ether daddr { ", " } "));
      return GATEWAY_REPLY_PREFILTER + FROM_VXLAN + localMacMatch + VIA_BRIDGE_DEVICE;
    }
    boolean hasVxlanPort = ports.stream().map(Link::name).anyMatch(device::equals);
    String containerRules = (hasVxlanPort ? TO_VXLAN : "") + GATEWAY_REPLY_PREFILTER;
    return (port.equals(Gateways.vethName(network)) ? "" : containerRules)
        + "meta pkttype other "
        + VIA_BRIDGE_DEVICE;
  }
}
