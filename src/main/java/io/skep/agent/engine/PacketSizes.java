package io.skep.agent.engine;

import io.skep.model.spec.NetworkMtu;
import io.skep.model.spec.NetworkSpec.IpamPool;
import io.skep.protocol.NetworkUpdate.Peer;
import io.skep.protocol.OverlayNetwork;
import java.util.Collection;
import java.util.List;
import java.util.OptionalInt;

/**
 * Derives the MTUs of overlay networks. As in Docker, their option is the MTU between the hosts, of
 * which the containers get what the encapsulation leaves.
 *
 * @param hosts the smallest MTU of the nodes' own devices; 0 while the swarm has an earlier format
 * @param ipv6 whether the nodes reach each other over IPv6
 */
public record PacketSizes(int hosts, boolean ipv6) {
  /** What IPv6 needs of a device. */
  public static final int LEAST_FOR_IPV6 = 1280;

  /** The bytes of a packet that WireGuard needs for itself, over IPv6 too. */
  public static final int WIREGUARD = 80;

  private static final int VXLAN = 50;
  private static final int VXLAN6 = 70;
  private static final int MOST_NAMED = 10;

  /** Returns those for these nodes, whose addresses are of one IP version. */
  public static PacketSizes of(Collection<Peer> nodes) {
    return new PacketSizes(
        nodes.stream().mapToInt(Peer::mtu).filter(mtu -> mtu > 0).min().orElse(0),
        nodes.stream().anyMatch(node -> node.address().contains(":")));
  }

  /** What VXLAN adds to a packet on its way between two hosts. */
  public int overhead() {
    return ipv6 ? VXLAN6 : VXLAN;
  }

  /** The size of the largest packet between the hosts, for a network without the option. */
  public int between() {
    return hosts == 0 ? NetworkMtu.USUAL : hosts;
  }

  /** The same for any network. */
  public int between(OverlayNetwork network) {
    return ofContainers(network).isPresent()
        ? between()
        : NetworkMtu.of(network.options()).orElse(between());
  }

  /** The MTU of a network's containers, or that of the routing mesh. */
  public int inside(OverlayNetwork network) {
    // Nodes of earlier releases leave 50 bytes in overlays, whatever the version of IP is.
    int plain = hosts == 0 && !network.ingress() ? VXLAN : overhead();
    int left = between(network) - (network.isEncrypted() ? VXLAN + WIREGUARD : plain);
    return ofContainers(network).orElse(hasIpv6(network) ? Math.max(left, LEAST_FOR_IPV6) : left);
  }

  /** The size of the packets that must pass between the hosts for a network's sake. */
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

  /** The size below which no option brings a network's packets. The tunnel splits its own. */
  private int least(OverlayNetwork network) {
    return hasIpv6(network) && !network.isEncrypted() ? LEAST_FOR_IPV6 + overhead() : 0;
  }

  /**
   * Says how to make networks fit a path between the hosts.
   *
   * @param largest the size of the largest packet that passes it
   */
  public String remedy(Collection<OverlayNetwork> networks, int largest) {
    // A device may take a few bytes more than its MTU says.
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
            hosts == 0
                ? fitting - overhead()
                : fitting); // In an earlier format, that of containers.
  }

  /** Before format 4, the option was the MTU of the containers. Such networks stay as they are. */
  private static OptionalInt ofContainers(OverlayNetwork network) {
    String asked = network.options().getOrDefault(NetworkMtu.OPTION, "");
    return network.hostMtu() == 0 && !network.ingress() && asked.matches("[0-9]{3,5}")
        ? OptionalInt.of(Integer.parseInt(asked))
        : OptionalInt.empty();
  }
}
