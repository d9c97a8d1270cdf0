package io.skep.agent.network;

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
 * <p>One table routes to the other nodes' mesh and tunnel addresses. In addition, each node has a
 * packet mark, a rule and a one-route table, which return replies to the node that forwarded the
 * connection.
 *
 * <p>The kernel tries the rules in order for every forwarded packet. So the rules for nodes from
 * number 64 on are placed in groups after the system's rules, and one rule jumps to each group.
 */
final class HostRouting {
  private static final String WHAT = "routing rules and routes";

  /** The default priority of the rules for replies. Skep's other rules have one less. */
  private static final int REPLY_RULES = 100;

  private static final int GROUP_RULES = 40_000;
  private static final int GROUP = 64;

  /** The table with the routes to other nodes. The reply table of node N is this plus N. */
  private static final int TABLES = 530_000;

  /** The single reply table of release 0.2.0, which chose the receiving node with nftables. */
  private static final int EARLIER_TABLE = 10_000;

  private static final String EARLIER_REPLIES = "netdev skep";

  private final Netlink kernel;
  private final Repairs repairs;
  private final List<TableEntry> present = new ArrayList<>();
  private final Set<TableEntry> wanted = new LinkedHashSet<>();
  private final List<NetlinkRequest> wideAddresses = new ArrayList<>();
  private List<TableEntry> surplus = List.of();

  HostRouting(Netlink kernel, Repairs repairs) {
    this.kernel = kernel;
    this.repairs = repairs;
  }

  /** Adds the missing rules and routes. The devices must exist. */
  void add(WantedNetworks networks) throws IOException {
    Links host = Links.read(kernel);
    List<RoutingRule> rules = RoutingRule.read(kernel);
    rules.stream().filter(HostRouting::isOurs).forEach(present::add);
    Link tunnel = own(host, Tunnel.DEVICE);
    if (tunnel != null && !networks.tunnel().equals(Tunnel.NONE)) {
      // Only the VXLAN devices of encrypted networks send from this address.
      Address source = Address.of(networks.tunnel().address());
      wanted.add(Route.of(TABLES, MeshAddresses.TUNNEL_BLOCK, tunnel.index(), ""));
      wanted.add(RoutingRule.from(priority(rules, false) - 1, source, TABLES));
    }
    Link link = own(host, MeshAddresses.DEVICE);
    VxlanDevice mesh = networks.meshDevice().orElse(null);
    if (link != null && mesh != null) {
      for (boolean ipv6 : List.of(false, true)) {
        mesh(mesh, link.index(), ipv6, priority(rules, ipv6));
      }
    }
    surplus = repairs.add(kernel, WHAT, present, wanted);
  }

  /** Returns a device, or null if it is missing, and records Skep's existing routes through it. */
  private @Nullable Link own(Links host, String name) throws IOException {
    Link link = host.named(name).orElse(null);
    if (link != null) {
      Route.over(kernel, link.index()).stream()
          .filter(route -> isOurs(route.table()) || route.table() == EARLIER_TABLE)
          .forEach(present::add);
      // Older releases gave the device an address with a prefix, and thus a main-table route.
      link.addresses().stream()
          .filter(address -> !address.isIpv6() && address.length() == MeshAddresses.BLOCK.length())
          .forEach(address -> wideAddresses.add(LinkChanges.deleteAddress(link.index(), address)));
    }
    return link;
  }

  /**
   * Returns the priority for the reply rules, which must precede the rules of other programs. A
   * rule that is added without a priority, as by wg-quick, is placed before all existing ones.
   */
  private static int priority(List<RoutingRule> rules, boolean ipv6) {
    return rules.stream()
        .filter(rule -> rule.from().isIpv6() == ipv6 && rule.priority() > 0 && !isOurs(rule))
        .mapToInt(rule -> Math.max(2, rule.priority() - 1))
        .reduce(REPLY_RULES, Math::min);
  }

  private void mesh(VxlanDevice mesh, int device, boolean ipv6, int priority) {
    int mtu = ipv6 || mesh.mtu() == mesh.deviceMtu() ? 0 : mesh.mtu();
    for (String neighbour : mesh.neighbours().keySet()) {
      if (neighbour.contains(":") != ipv6) {
        continue;
      }
      int node = MeshAddresses.node(neighbour).orElseThrow();
      int group = node / GROUP;
      int place = group == 0 ? priority : GROUP_RULES + group;
      wanted.add(Route.of(TABLES, Address.of(neighbour), device, "").withMtu(mtu));
      wanted.add(
          RoutingRule.to(priority - 1, ipv6 ? MeshAddresses.BLOCK6 : MeshAddresses.BLOCK, TABLES));
      // Packets from other nodes, and reverse-path checks for replies, carry the mark too, but must
      // use the main table.
      wanted.add(
          RoutingRule.marked(
                  ipv6, priority - 1, MeshAddresses.MARK, -MeshAddresses.NODES, Route.MAIN)
              .arrivingBy(MeshAddresses.DEVICE));
      wanted.add(Route.of(TABLES + node, Address.any(ipv6), device, neighbour).withMtu(mtu));
      wanted.add(RoutingRule.marked(ipv6, place, MeshAddresses.MARK | node, -1, TABLES + node));
      if (group > 0) {
        int first = MeshAddresses.MARK | (group * GROUP);
        wanted.add(RoutingRule.marked(ipv6, priority, first, -GROUP, 0).jumpingTo(place));
      }
    }
  }

  private static boolean isOurs(int table) {
    return table >= TABLES && table < TABLES + MeshAddresses.NODES;
  }

  static boolean isOurs(RoutingRule rule) {
    boolean toGroup =
        rule.jump() > GROUP_RULES && rule.jump() < GROUP_RULES + MeshAddresses.NODES / GROUP;
    return isOurs(rule.table())
        || (rule.mask() != 0 && (toGroup || rule.device().equals(MeshAddresses.DEVICE)))
        || isEarlier(rule);
  }

  private static boolean isEarlier(TableEntry entry) {
    return entry instanceof RoutingRule rule
        && rule.table() == EARLIER_TABLE
        && rule.mark() == 0x10000
        && rule.mask() == 0x10000;
  }

  /** Removes obsolete rules and routes. Call once the mesh's nftables rules no longer use them. */
  void removeSurplus() throws InterruptedException {
    repairs.remove(kernel, WHAT, surplus);
    wideAddresses.forEach(deletion -> repairs.attempt(WHAT, () -> kernel.remove(deletion)));
    if (surplus.stream().anyMatch(HostRouting::isEarlier)) {
      var _ = Shell.run("nft delete table " + EARLIER_REPLIES);
    }
  }
}
