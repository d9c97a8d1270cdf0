package io.skep.agent.network.datapath;

import io.skep.agent.netlink.Address;
import io.skep.agent.netlink.LinkChanges;
import io.skep.agent.netlink.Links;
import io.skep.agent.netlink.Links.Link;
import io.skep.agent.netlink.Netlink;
import io.skep.agent.netlink.NetlinkRequest;
import io.skep.agent.netlink.Route;
import io.skep.agent.netlink.RoutingRule;
import io.skep.agent.netlink.TableEntry;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Maintains this node's policy routing rules and their tables. The main table gets no route, so the
 * host reaches what it reached before, and a VPN's default route catches no swarm packets.
 *
 * <p>One table routes to the other nodes' addresses in the routing mesh and the WireGuard tunnel.
 * In addition, each node has a packet mark, a rule and a one-route table, which return replies to
 * the node that forwarded the connection.
 *
 * <p>The kernel tries the rules in order for every forwarded packet. So the rules for nodes from
 * number 64 on are placed in groups after the system's rules, and one rule jumps to each group.
 */
public final class HostRouting {
  private static final String DESCRIPTION = "routing rules and routes";

  /** The default priority of the rules for replies. Skep's other rules have one less. */
  private static final int REPLY_RULE_PRIORITY = 100;

  private static final int GROUP_PRIORITY_BASE = 40_000;
  private static final int NODES_PER_GROUP = 64;

  /** The table with the routes to other nodes. The reply table of node N is this plus N. */
  private static final int TABLE_BASE = 530_000;

  /** The single reply table of Skep 0.2.0, which chose the receiving node with nftables. */
  private static final int LEGACY_TABLE = 10_000;

  private static final String LEGACY_NFT_TABLE = "netdev skep";

  private final Netlink kernel;
  private final Repairs repairs; // applies changes, and collects their errors
  private final List<TableEntry> existing = new ArrayList<>();
  private final Set<TableEntry> desired = new LinkedHashSet<>();
  private final List<NetlinkRequest> legacyAddressDeletions = new ArrayList<>();
  private List<TableEntry> obsolete = List.of();

  HostRouting(Netlink kernel, Repairs repairs) {
    this.kernel = kernel;
    this.repairs = repairs;
  }

  /** Adds the missing rules and routes. The devices must exist. */
  void add(DesiredNetworks networks) throws IOException {
    Links host = Links.read(kernel);
    List<RoutingRule> rules = RoutingRule.read(kernel);
    rules.stream().filter(HostRouting::isOurs).forEach(existing::add);
    Link tunnel = readDevice(host, Tunnel.DEVICE);
    if (tunnel != null && !networks.tunnel().equals(Tunnel.NONE)) {
      // Only the VXLAN devices of encrypted networks send from this address.
      Address source = Address.of(networks.tunnel().address());
      desired.add(Route.of(TABLE_BASE, MeshAddresses.TUNNEL_BLOCK, tunnel.index(), ""));
      desired.add(RoutingRule.forSource(replyPriority(rules, false) - 1, source, TABLE_BASE));
    }
    Link link = readDevice(host, MeshAddresses.DEVICE);
    VxlanDevice mesh = networks.meshDevice().orElse(null);
    if (link != null && mesh != null) {
      for (boolean ipv6 : List.of(false, true)) {
        addMeshEntries(mesh, link.index(), ipv6, replyPriority(rules, ipv6));
      }
    }
    obsolete = repairs.addMissing(kernel, DESCRIPTION, existing, desired);
  }

  /** Returns a device, or null if it is missing, and records Skep's existing routes through it. */
  private @Nullable Link readDevice(Links host, String name) throws IOException {
    Link link = host.named(name).orElse(null);
    if (link != null) {
      Route.readForDevice(kernel, link.index()).stream()
          .filter(route -> isOurs(route.table()) || route.table() == LEGACY_TABLE)
          .forEach(existing::add);
      // Older releases gave the device an address with a prefix, and thus a main-table route.
      link.addresses().stream()
          .filter(
              address ->
                  !address.isIpv6()
                      && address.prefixLength() == MeshAddresses.ADDRESS_RANGE.prefixLength())
          .forEach(
              address ->
                  legacyAddressDeletions.add(LinkChanges.deleteAddress(link.index(), address)));
    }
    return link;
  }

  /**
   * Returns the priority for the reply rules, which must precede the rules of other programs. A
   * rule that is added without a priority, as by wg-quick, is placed before all existing ones.
   */
  private static int replyPriority(List<RoutingRule> rules, boolean ipv6) {
    return rules.stream()
        .filter(rule -> rule.from().isIpv6() == ipv6 && rule.priority() > 0 && !isOurs(rule))
        .mapToInt(rule -> Math.max(2, rule.priority() - 1))
        .reduce(REPLY_RULE_PRIORITY, Math::min);
  }

  private void addMeshEntries(VxlanDevice mesh, int device, boolean ipv6, int priority) {
    int mtu = ipv6 || mesh.mtu() == mesh.deviceMtu() ? 0 : mesh.mtu(); // 0: the device's MTU
    for (String neighbour : mesh.neighbours().keySet()) {
      if (neighbour.contains(":") != ipv6) {
        continue;
      }
      int node = MeshAddresses.nodeNumber(neighbour).orElseThrow();
      int group = node / NODES_PER_GROUP;
      int rulePriority = group == 0 ? priority : GROUP_PRIORITY_BASE + group;
      desired.add(Route.of(TABLE_BASE, Address.of(neighbour), device, "").withMtu(mtu));
      desired.add(
          RoutingRule.forDestination(
              priority - 1, ipv6 ? MeshAddresses.BLOCK6 : MeshAddresses.ADDRESS_RANGE, TABLE_BASE));
      // Packets from other nodes, and reverse-path checks for replies, carry the mark too, but must
      // use the main table. A mask of -N, with N a power of two, matches N marks.
      desired.add(
          RoutingRule.forMark(
                  ipv6,
                  priority - 1,
                  MeshAddresses.PACKET_MARK,
                  -MeshAddresses.MAX_NODES,
                  Route.RT_TABLE_MAIN)
              .withInputDevice(MeshAddresses.DEVICE));
      desired.add(Route.of(TABLE_BASE + node, Address.any(ipv6), device, neighbour).withMtu(mtu));
      desired.add(
          RoutingRule.forMark(
              ipv6, rulePriority, MeshAddresses.PACKET_MARK | node, -1, TABLE_BASE + node));
      if (group > 0) {
        int firstMark = MeshAddresses.PACKET_MARK | (group * NODES_PER_GROUP);
        desired.add(
            RoutingRule.forMark(ipv6, priority, firstMark, -NODES_PER_GROUP, 0)
                .jumpingTo(rulePriority));
      }
    }
  }

  private static boolean isOurs(int table) {
    return table >= TABLE_BASE && table < TABLE_BASE + MeshAddresses.MAX_NODES;
  }

  public static boolean isOurs(RoutingRule rule) {
    boolean toGroup =
        rule.jump() > GROUP_PRIORITY_BASE
            && rule.jump() < GROUP_PRIORITY_BASE + MeshAddresses.MAX_NODES / NODES_PER_GROUP;
    return isOurs(rule.table())
        || (rule.markMask() != 0 && (toGroup || rule.device().equals(MeshAddresses.DEVICE)))
        || isLegacy(rule);
  }

  private static boolean isLegacy(TableEntry entry) {
    return entry instanceof RoutingRule rule
        && rule.table() == LEGACY_TABLE
        && rule.mark() == 0x10000
        && rule.markMask() == 0x10000;
  }

  /** Removes obsolete rules and routes. Call once the mesh's nftables rules no longer use them. */
  void removeObsolete() throws InterruptedException {
    repairs.remove(kernel, DESCRIPTION, obsolete);
    legacyAddressDeletions.forEach(
        deletion -> repairs.applyUnlogged(DESCRIPTION, () -> kernel.remove(deletion)));
    if (obsolete.stream().anyMatch(HostRouting::isLegacy)) {
      var _ = Shell.run("nft delete table " + LEGACY_NFT_TABLE);
    }
  }
}
