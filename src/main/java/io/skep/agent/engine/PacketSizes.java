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
 * @param hosts the smallest MTU of the nodes' interfaces; 0 while the swarm still uses the data
 *     format of a release that did not record it
 * @param ipv6 whether the nodes reach each other over IPv6
 */
public record PacketSizes(int hosts, boolean ipv6) {
  public static final int LEAST_FOR_IPV6 = 1280;

  /** The bytes that WireGuard adds to a packet; enough for IPv6 too. */
  public static final int WIREGUARD = 80;

  private static final int VXLAN = 50;
  private static final int VXLAN6 = 70;
  private static final int MOST_NAMED = 10;

  /** Returns the sizes for these nodes, whose addresses all have the same IP version. */
  public static PacketSizes of(Collection<Peer> nodes) {
    return new PacketSizes(
        nodes.stream().mapToInt(Peer::mtu).filter(mtu -> mtu > 0).min().orElse(0),
        nodes.stream().anyMatch(node -> node.address().contains(":")));
  }

  public int overhead() {
    return ipv6 ? VXLAN6 : VXLAN;
  }

  /** Returns the MTU between the hosts, for a network without the MTU option. */
  public int between() {
    return hosts == 0 ? NetworkMtu.USUAL : hosts;
  }

  /** Returns the MTU between the hosts for the given network. */
  public int between(OverlayNetwork network) {
    return ofContainers(network).isPresent()
        ? between()
        : NetworkMtu.of(network.options()).orElse(between());
  }

  /** Returns the MTU of the containers in a network; for ingress, that of the routing mesh. */
  public int inside(OverlayNetwork network) {
    // Nodes of earlier releases subtract 50 bytes for overlays, even over IPv6.
    int plain = hosts == 0 && !network.ingress() ? VXLAN : overhead();
    int left = between(network) - (network.isEncrypted() ? VXLAN + WIREGUARD : plain);
    return ofContainers(network).orElse(hasIpv6(network) ? Math.max(left, LEAST_FOR_IPV6) : left);
  }

  /** Returns the packet size that the path between the hosts must carry for a network. */
  public int needed(OverlayNetwork network) {
    int inside = ofContainers(network).orElse(0);
    if (inside == 0) {
      return Math.max(between(network), least(network));
    }
    return network.isEncrypted()
        ? Math.min(inside + VXLAN + WIREGUARD, between())
        : inside + overhead();
  }

  private static boolean hasIpv6(OverlayNetwork network) {
    return !network.ingress() && !network.pools().stream().allMatch(IpamPool::ofIpv4);
  }

  /** Returns the path MTU needed whatever the MTU option; 0 if encrypted, as tunnels fragment. */
  private int least(OverlayNetwork network) {
    return hasIpv6(network) && !network.isEncrypted() ? LEAST_FOR_IPV6 + overhead() : 0;
  }

  /** Returns advice for the user on how to fit the networks to a measured path MTU. */
  public String remedy(Collection<OverlayNetwork> networks, int largest) {
    // An interface may pass a few bytes more than its MTU.
    int fitting = between() < NetworkMtu.USUAL ? Math.min(largest, between()) : largest;
    List<String> names =
        networks.stream()
            .filter(network -> needed(network) > largest)
            .map(OverlayNetwork::name)
            .sorted()
            .toList();
    String ofHosts =
        hosts > largest
            ? "set the MTU of each host's network device to " + largest
            : "raise the MTU between the hosts";
    int least = networks.stream().mapToInt(this::least).max().orElse(0);
    if (least > largest) {
      return ("set the MTU of each host's network device to %d and let fragments pass, as no option"
              + " brings a network with IPv6 below %d")
          .formatted(fitting, least);
    }
    return "%s, or create %s anew with --opt %s=%d"
        .formatted(
            ofHosts,
            names.isEmpty() || names.size() > MOST_NAMED
                ? "all networks"
                : String.join(", ", names),
            NetworkMtu.OPTION,
            hosts == 0 ? fitting - overhead() : fitting); // Legacy option: the container MTU.
  }

  /**
   * Returns the MTU option of a network created before data format 4, when the option meant the
   * containers' MTU. Empty for other networks.
   */
  private static OptionalInt ofContainers(OverlayNetwork network) {
    String asked = network.options().getOrDefault(NetworkMtu.OPTION, "");
    return network.hostMtu() == 0 && !network.ingress() && asked.matches("[0-9]{3,5}")
        ? OptionalInt.of(Integer.parseInt(asked))
        : OptionalInt.empty();
  }
}
