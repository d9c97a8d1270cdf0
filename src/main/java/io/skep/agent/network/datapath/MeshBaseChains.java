package io.skep.agent.network.datapath;

import io.skep.agent.engine.OverlayNames;
import io.skep.agent.engine.PacketSizes;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The fixed parts of the routing mesh's nftables table on the host: sets, maps and base chains.
 * Words in capitals are placeholders, which {@link #chains} fills in. A connection that another
 * node has forwarded has a conntrack mark (KEPT), and its packets have a packet mark; both contain
 * that node's number, which NO_NUMBER masks out, and an XOR with SWITCH turns one into the other.
 */
final class MeshBaseChains {

  /**
   * {@code self} pairs each node's address with its mesh address; {@code masked_*} has the ports to
   * masquerade. {@code published} is for clients' connections, {@code own} for forwarded ones.
   */
  static final String SETS_AND_MAPS =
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

  /** The mark for the first packet from a container to an address of its own host. */
  private static final int FROM_CONTAINER_MARK = 0x0800_0000;

  /**
   * Packets from other nodes have the client's address as their source. Reverse-path filters, such
   * as firewalld's, look up the return route with the packet's mark, so these packets get the mark
   * that routes back to their node. Replies get that mark only after these filters, and lose it
   * before the VXLAN device, which also routes its outer packets by mark.
   *
   * <p>Each hook costs every packet of the host about one percent, so the prerouting chains also do
   * the filtering. They see the frames of overlay bridges too, which must not be tracked, because a
   * container may have the same address as the host or its neighbours.
   */
  private static final String PREROUTING =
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

  /** Without published ports, everything that arrives on the mesh device is dropped. */
  private static final String WITHOUT_PORTS = "chain arrived {\ndrop\n}\n";

  private static final String WITH_PORTS =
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
   * The NAT chains. The bridges have the same subnets on all nodes, so connections from their
   * containers are masqueraded. A late test packet (from PROBER) must not reach a service.
   */
  private static final String NAT =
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
   * The forward chains. They clamp the TCP MSS, because the bridges have an MTU of 1500 on every
   * host. They also isolate IPv6 in the bridges, which Docker Engine does not know of.
   */
  private static final String FORWARD =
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

  /** Hides ICMP errors while no process serves DNS, so that clients retry rather than fail. */
  private static final String DROP_DNS_UNREACHABLE =
      """
      chain guard_output { type filter hook output priority -10;
      ip saddr NAMES icmp type destination-unreachable drop
      }
      """;

  /** Keeps unencrypted packets off the default route if somebody removes the routing rule. */
  private static final String TUNNEL_GUARD =
      """
      chain guard_tunnel { type filter hook postrouting priority 90;
      ip saddr SOURCE udp dport PORT oifname != "TUNNEL" drop
      }
      """;

  /** Sets the MSS directly, as an IPv6 route's MTU is at least 1280. The kernel only lowers it. */
  private static final String SMALL_MTU_CLAMP =
      """
      iifname "MESH" meta nfproto ipv6 tcp option maxseg size set SEGMENT
      oifname "MESH" meta nfproto ipv6 tcp option maxseg size set SEGMENT
      """;

  private static final int IPV6_TCP_HEADER_BYTES = 60;

  private MeshBaseChains() {}

  /**
   * Returns the chains. They jump to the chains of {@link MeshDnatRules}, and to four that the
   * caller must add: {@code strangers} (filters VXLAN senders), {@code names} (exempts DNS), {@code
   * transit} (limits IPv6 forwarding) and {@code patience} (sets conntrack timeouts). {@code
   * tunnelAddress} is the source address of encrypted networks; empty if there are none.
   */
  static String chains(
      int vxlanPort,
      boolean hasPorts,
      boolean dnsListensOnHost,
      String tunnelAddress,
      int meshMtu) {
    String optional =
        (dnsListensOnHost ? DROP_DNS_UNREACHABLE : "")
            + (tunnelAddress.isEmpty() ? "" : TUNNEL_GUARD);
    return (PREROUTING + (hasPorts ? WITH_PORTS : WITHOUT_PORTS) + NAT + FORWARD + optional)
        .replace("SMALL\n", meshMtu < PacketSizes.IPV6_MIN_MTU ? SMALL_MTU_CLAMP : "")
        .replace("SEGMENT", String.valueOf(meshMtu - IPV6_TCP_HEADER_BYTES))
        .replace("SOURCE", tunnelAddress)
        .replace("PROBER", MeshAddresses.PROBE_CLIENT)
        .replace("NAMES", OverlayNames.NAME_SERVER)
        .replace("PORT", String.valueOf(vxlanPort))
        .replace("TUNNEL", Tunnel.DEVICE)
        .replace("INSIDE", hex(FROM_CONTAINER_MARK))
        .replace("SWITCH", hex(MeshAddresses.PACKET_MARK ^ MeshAddresses.CONNECTION_MARK))
        .replace("NO_NUMBER", hex(-MeshAddresses.MAX_NODES))
        .replace("KEPT", hex(MeshAddresses.CONNECTION_MARK))
        .replace("MESH", MeshAddresses.DEVICE)
        .replace("SUBNETS", OverlayNames.MESH_SUBNET6 + ", " + OverlayNames.GATEWAY_SUBNET6)
        .replace("BRIDGES", quoted(MeshAddresses.BRIDGES));
  }

  private static String hex(int bits) {
    return "0x" + Integer.toHexString(bits);
  }

  static String quoted(List<String> devices) {
    return devices.stream().collect(Collectors.joining("\", \"", "\"", "\""));
  }
}
