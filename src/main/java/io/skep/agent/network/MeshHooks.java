package io.skep.agent.network;

import io.skep.agent.engine.OverlayNames;
import io.skep.agent.engine.PacketSizes;
import java.util.List;
import java.util.stream.Collectors;

/** The parts of the host's table that are the same in every swarm. */
final class MeshHooks {
  /** The sets and maps. */
  static final String DECLARED =
      """
      set nodes { type ipv4_addr; }
      set nodes6 { type ipv6_addr; }
      set self { type ipv4_addr . ipv4_addr; }
      set self6 { type ipv6_addr . ipv6_addr; }
      set masked_tcp { type inet_service; }
      set masked_udp { type inet_service; }
      set masked_sctp { type inet_service; }
      set overlays { type ifname; }
      map peers { type ether_addr : mark; }
      map zones { typeof ether saddr : ct original zone; }
      map published { type inet_proto . inet_service : verdict; }
      map own { type inet_proto . inet_service : verdict; }
      map targets_tcp { type inet_service : inet_service; }
      map targets_udp { type inet_service : inet_service; }
      map targets_sctp { type inet_service : inet_service; }
      """;

  /** Marks the first packet of a container to an address of its own host. */
  private static final int INSIDE = 0x0800_0000;

  /**
   * Packets from other nodes have the client's address as their source. Filters of the reverse
   * path, such as that of firewalld, look up the way back with the packet's mark. So such packets
   * have the mark that leads back to their node. Replies get it only behind these filters, and lose
   * it before the device, which routes its own packets by the mark too.
   *
   * <p>Each hook costs every packet of the host about one percent, so those in prerouting are
   * guards too. They also see the frames of overlay bridges, which the host must not track: a
   * container may have an address of the host or of its neighbours.
   */
  private static final String MARKS =
      """
      chain first { type filter hook prerouting priority -310;
      udp dport PORT goto strangers
      iifname @overlays notrack accept
      iifname "TUNNEL" drop
      iifname { "MESH", BRIDGES } jump no_loopback
      iifname "MESH" ct original zone set ether saddr map @zones
      iifname "MESH" meta mark set ether saddr map @peers
      iifname "MESH" goto arrived
      }
      chain no_loopback {
      ip saddr 127.0.0.0/8 drop
      ip daddr 127.0.0.0/8 drop
      }
      """;

  /** A swarm without published ports has nothing to mark. */
  private static final String CLOSED = "chain arrived {\ndrop\n}\n";

  private static final String OPEN =
      """
      chain arrived {
      }
      chain marks { type filter hook prerouting priority 300;
      ct status dnat goto translated
      iifname "MESH" drop
      }
      chain translated {
      ct direction reply goto replies
      iifname "MESH" meta mark set ether saddr map @peers
      iifname "MESH" ct state new ct mark set meta mark ^ SWITCH
      }
      chain replies {
      iifname "MESH" meta mark set 0
      ct mark & NO_NUMBER == KEPT meta mark set ct mark ^ SWITCH
      }
      """;

  /**
   * The bridges have the same subnets on all nodes, so their containers are masqueraded. A probe
   * that comes after its check must not reach a service.
   */
  private static final String TRANSLATION =
      """
      chain arriving { type nat hook prerouting priority -101;
      ip daddr { 127.0.0.0/8, NAMES } return
      iifname "MESH" goto from_nodes
      fib daddr type local goto from_clients
      }
      chain local { type nat hook output priority -101;
      ip daddr NAMES return
      ip6 daddr ::1 return
      fib daddr type local goto from_clients
      }
      chain from_nodes {
      ip saddr PROBER drop
      meta l4proto . th dport vmap @own
      goto ranges_own
      }
      chain from_clients {
      meta l4proto { tcp, udp } th dport 53 jump names
      iifname { BRIDGES } meta mark set meta mark | INSIDE
      meta l4proto . th dport vmap @published
      goto ranges_published
      }
      chain leaving { type nat hook postrouting priority 99;
      oifname { "MESH", BRIDGES } ct status dnat jump patience
      oifname "MESH" ip saddr . ip daddr @self masquerade
      oifname "MESH" ip6 saddr . ip6 daddr @self6 masquerade
      oifname { "MESH", BRIDGES } ip saddr 127.0.0.0/8 masquerade
      oifname { "MESH", BRIDGES } ct status dnat meta mark & INSIDE != 0 masquerade
      oifname { "MESH", BRIDGES } ct status dnat jump masks
      oifname != { BRIDGES } ip6 saddr { SUBNETS } masquerade
      }
      """;

  /**
   * The bridges have an MTU of 1500 on any host, so connections through them are told what fits.
   * The engine knows nothing of IPv6 in the bridges, and so does not isolate them.
   */
  private static final String GUARDS =
      """
      chain guard_forward { type filter hook forward priority -10;
      iifname "TUNNEL" drop
      oifname "MESH" ct status & dnat == 0 drop
      oifname "MESH" meta mark set meta mark & INSIDE
      tcp flags & (syn|rst) == syn jump fit
      meta nfproto ipv6 ct status & dnat == 0 jump guard_ipv6
      }
      chain fit {
      oifname "MESH" tcp option maxseg size set rt mtu
      iifname { "MESH", BRIDGES } tcp option maxseg size set rt mtu
      SMALL
      }
      chain guard_ipv6 {
      ct state new oifname { BRIDGES } ip6 daddr { SUBNETS } drop
      ct state new ip6 saddr { SUBNETS } oifname "docker0" drop
      ct state new ip6 saddr { SUBNETS } oifname "br-*" drop
      goto transit
      }
      """;

  /** Lets clients try again, not fail, between a daemon and its stand-in. */
  private static final String NO_REFUSAL =
      """
      chain guard_output { type filter hook output priority -10;
      ip saddr NAMES icmp type destination-unreachable drop
      }
      """;

  /** If somebody removes the routing rule, the default route must not get these packets. */
  private static final String ONLY_ENCRYPTED =
      """
      chain guard_tunnel { type filter hook postrouting priority 90;
      ip saddr SOURCE udp dport PORT oifname != "TUNNEL" drop
      }
      """;

  /** No route of IPv6 can say less than 1280 bytes. The kernel only ever lowers this option. */
  private static final String BELOW_IPV6 =
      """
      iifname "MESH" meta nfproto ipv6 tcp option maxseg size set SEGMENT
      oifname "MESH" meta nfproto ipv6 tcp option maxseg size set SEGMENT
      """;

  private static final int IPV6_AND_TCP = 60;

  private MeshHooks() {}

  /**
   * Returns the chains. They lead to {@code strangers}, {@code names}, {@code transit} and {@code
   * patience}, and to those of {@link MeshTranslation}.
   *
   * @param port the UDP port of overlay networks
   * @param open whether the mesh has ports
   * @param names whether the host has the name server
   * @param inTunnel the address from which encrypted networks send; empty if there are none
   * @param mtu that of the mesh
   */
  static String chains(int port, boolean open, boolean names, String inTunnel, int mtu) {
    String optional = (names ? NO_REFUSAL : "") + (inTunnel.isEmpty() ? "" : ONLY_ENCRYPTED);
    return (MARKS + (open ? OPEN : CLOSED) + TRANSLATION + GUARDS + optional)
        .replace("SMALL\n", mtu < PacketSizes.LEAST_FOR_IPV6 ? BELOW_IPV6 : "")
        .replace("SEGMENT", String.valueOf(mtu - IPV6_AND_TCP))
        .replace("SOURCE", inTunnel)
        .replace("PROBER", MeshClient.ADDRESS)
        .replace("NAMES", OverlayNames.NAME_SERVER)
        .replace("PORT", String.valueOf(port))
        .replace("TUNNEL", Tunnel.DEVICE)
        .replace("INSIDE", hex(INSIDE))
        .replace("SWITCH", hex(MeshAddresses.MARK ^ MeshAddresses.CONNECTION_MARK))
        .replace("NO_NUMBER", hex(-MeshAddresses.NODES))
        .replace("KEPT", hex(MeshAddresses.CONNECTION_MARK))
        .replace("MESH", MeshAddresses.DEVICE)
        .replace("SUBNETS", OverlayNames.MESH_SUBNET6 + ", " + OverlayNames.GATEWAY_SUBNET6)
        .replace("BRIDGES", quoted(MeshAddresses.BRIDGES));
  }

  private static String hex(int bits) {
    return "0x" + Integer.toHexString(bits);
  }

  /** Names devices as the elements of a set. */
  static String quoted(List<String> devices) {
    return devices.stream().collect(Collectors.joining("\", \"", "\"", "\""));
  }
}
