package io.skep.agent.engine;

import io.skep.model.spec.NetworkMtu;
import io.skep.model.spec.NetworkSpec.IpamPool;
import io.skep.protocol.NetworkUpdate.Peer;
import io.skep.protocol.OverlayNetwork;
import java.util.Collection;
import java.util.List;
import java.util.OptionalInt;

/**
 * Derives the MTUs of overlay networks. As in Docker, a network's MTU option is the MTU between the
 * hosts, and containers get that minus the encapsulation overhead.
 *
 * @param hostMtu the smallest MTU of the nodes' interfaces; 0 while the swarm still uses the
 *     storage format of an older Skep release, which did not record it
 * @param ipv6 whether the nodes reach each other over IPv6
 */
public record PacketSizes(int hostMtu, boolean ipv6) {
  public static final int IPV6_MIN_MTU = 1280;

  /** The bytes that WireGuard adds to a packet; enough for IPv6 too. */
  public static final int WIREGUARD_OVERHEAD = 80;

  private static final int VXLAN_OVERHEAD = 50;
  private static final int VXLAN_IPV6_OVERHEAD = 70;
  private static final int MAX_LISTED_NETWORKS = 10;

  /** Returns the sizes for these nodes, whose addresses all have the same IP version. */
  public static PacketSizes of(Collection<Peer> nodes) {
    return new PacketSizes(
        nodes.stream().mapToInt(Peer::mtu).filter(mtu -> mtu > 0).min().orElse(0),
        nodes.stream().anyMatch(node -> node.address().contains(":")));
  }

  public int vxlanOverhead() {
    return ipv6 ? VXLAN_IPV6_OVERHEAD : VXLAN_OVERHEAD;
  }

  /** Returns the MTU between the hosts, for a network without the MTU option. */
  public int underlayMtu() {
    return hostMtu == 0 ? NetworkMtu.DEFAULT_MTU : hostMtu;
  }

  /** Returns the MTU between the hosts for the given network. */
  public int underlayMtu(OverlayNetwork network) {
    return legacyContainerMtu(network).isPresent()
        ? underlayMtu()
        : NetworkMtu.of(network.options()).orElse(underlayMtu());
  }

  /** Returns the MTU of the containers in a network; for ingress, that of the routing mesh. */
  public int containerMtu(OverlayNetwork network) {
    // Nodes of earlier releases subtract 50 bytes for overlays, even over IPv6.
    int unencryptedOverhead = hostMtu == 0 && !network.ingress() ? VXLAN_OVERHEAD : vxlanOverhead();
    int available =
        underlayMtu(network)
            - (network.isEncrypted() ? VXLAN_OVERHEAD + WIREGUARD_OVERHEAD : unencryptedOverhead);
    return legacyContainerMtu(network)
        .orElse(hasIpv6(network) ? Math.max(available, IPV6_MIN_MTU) : available);
  }

  /** Returns the packet size that the path between the hosts must carry for a network. */
  public int requiredPathMtu(OverlayNetwork network) {
    int legacyMtu = legacyContainerMtu(network).orElse(0);
    if (legacyMtu == 0) {
      return Math.max(underlayMtu(network), minPathMtu(network));
    }
    return network.isEncrypted()
        ? Math.min(legacyMtu + VXLAN_OVERHEAD + WIREGUARD_OVERHEAD, underlayMtu())
        : legacyMtu + vxlanOverhead();
  }

  private static boolean hasIpv6(OverlayNetwork network) {
    return !network.ingress() && !network.pools().stream().allMatch(IpamPool::hasIpv4Subnet);
  }

  /** Returns the path MTU needed whatever the MTU option; 0 if encrypted, as tunnels fragment. */
  private int minPathMtu(OverlayNetwork network) {
    return hasIpv6(network) && !network.isEncrypted() ? IPV6_MIN_MTU + vxlanOverhead() : 0;
  }

  /** Returns advice for the user on how to fit the networks to a measured path MTU. */
  public String remedy(Collection<OverlayNetwork> networks, int pathMtu) {
    // A measured path MTU may be a few bytes above the interface's MTU.
    int suggestedMtu =
        underlayMtu() < NetworkMtu.DEFAULT_MTU ? Math.min(pathMtu, underlayMtu()) : pathMtu;
    List<String> names =
        networks.stream()
            .filter(network -> requiredPathMtu(network) > pathMtu)
            .map(OverlayNetwork::name)
            .sorted()
            .toList();
    String hostAdvice =
        hostMtu > pathMtu
            ? "set the MTU of each host's network device to " + pathMtu
            : "raise the MTU between the hosts";
    int minMtu = networks.stream().mapToInt(this::minPathMtu).max().orElse(0);
    if (minMtu > pathMtu) {
      return ("set the MTU of each host's network device to %d and let fragments pass, as no option"
              + " brings a network with IPv6 below %d")
          .formatted(suggestedMtu, minMtu);
    }
    return "%s, or create %s anew with --opt %s=%d"
        .formatted(
            hostAdvice,
            names.isEmpty() || names.size() > MAX_LISTED_NETWORKS
                ? "all networks"
                : String.join(", ", names),
            NetworkMtu.OPTION,
            hostMtu == 0
                ? suggestedMtu - vxlanOverhead()
                : suggestedMtu); // Legacy option: the container MTU.
  }

  /**
   * Returns the MTU option of a network that an older Skep release created (its {@code hostMtu} is
   * 0), when the option meant the containers' MTU. Empty for other networks.
   */
  private static OptionalInt legacyContainerMtu(OverlayNetwork network) {
    String option = network.options().getOrDefault(NetworkMtu.OPTION, "");
    return network.hostMtu() == 0 && !network.ingress() && option.matches("[0-9]{3,5}")
        ? OptionalInt.of(Integer.parseInt(option))
        : OptionalInt.empty();
  }
}
