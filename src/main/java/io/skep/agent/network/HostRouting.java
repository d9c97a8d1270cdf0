package io.skep.agent.network;

import io.skep.agent.netlink.Address;
import io.skep.agent.netlink.Links;
import io.skep.agent.netlink.Links.Link;
import io.skep.agent.netlink.Netlink;
import io.skep.agent.netlink.Route;
import io.skep.agent.netlink.RoutingRule;
import io.skep.agent.netlink.TableEntry;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The routing that returns a reply to the node from which its connection came: a rule for each
 * node's mark, and a table whose only route leads to that node.
 *
 * <p>The kernel tries rules in turn, for every packet that it forwards. So the rules of nodes from
 * number 64 on stand in groups behind those of the system, and one rule jumps to each group.
 */
final class HostRouting {
  private static final String WHAT = "routing rules and routes";

  private static final int FIRST_RULES = 100;
  private static final int GROUP_RULES = 40_000;
  private static final int GROUP = 64;

  /** Plus the number of a node. */
  private static final int TABLES = 530_000;

  /** The one table for replies of release 0.2.0, whose nftables table gives them their receiver. */
  private static final int EARLIER_TABLE = 10_000;

  private static final String EARLIER_REPLIES = "netdev skep";

  private final Netlink kernel;
  private final Repairs repairs;
  private final List<TableEntry> present = new ArrayList<>();
  private final Set<TableEntry> wanted = new LinkedHashSet<>();
  private List<TableEntry> surplus = List.of();

  HostRouting(Netlink kernel, Repairs repairs) {
    this.kernel = kernel;
    this.repairs = repairs;
  }

  /** Adds what is missing; the devices must exist. */
  void add(WantedNetworks networks) throws IOException {
    Links host = Links.read(kernel);
    RoutingRule.read(kernel).stream().filter(HostRouting::isOurs).forEach(present::add);
    VxlanDevice mesh = networks.meshDevice().orElse(null);
    Link link = host.named(MeshAddresses.DEVICE).orElse(null);
    if (mesh != null && link != null) {
      Route.over(kernel, link.index()).stream()
          .filter(route -> isOurs(route.table()) || route.table() == EARLIER_TABLE)
          .forEach(present::add);
      mesh.neighbours().keySet().forEach(neighbour -> replies(neighbour, link.index()));
    }
    surplus = repairs.add(kernel, WHAT, present, wanted);
  }

  private void replies(String neighbour, int device) {
    boolean ipv6 = neighbour.contains(":");
    int node = MeshAddresses.node(neighbour).orElseThrow();
    int group = node / GROUP;
    int place = group == 0 ? FIRST_RULES : GROUP_RULES + group;
    wanted.add(Route.of(TABLES + node, Address.any(ipv6), device, neighbour));
    wanted.add(RoutingRule.marked(ipv6, place, MeshAddresses.MARK | node, 0x1ffff, TABLES + node));
    if (group > 0) {
      int first = MeshAddresses.MARK | (group * GROUP);
      wanted.add(RoutingRule.marked(ipv6, FIRST_RULES, first, 0x1ffc0, 0).jumpingTo(place));
    }
  }

  private static boolean isOurs(int table) {
    return table >= TABLES && table < TABLES + MeshAddresses.NODES;
  }

  private static boolean isOurs(RoutingRule rule) {
    return rule.mask() != 0
        && (isOurs(rule.table())
            || (rule.jump() > GROUP_RULES
                && rule.jump() < GROUP_RULES + MeshAddresses.NODES / GROUP)
            || isEarlier(rule));
  }

  private static boolean isEarlier(TableEntry entry) {
    return entry instanceof RoutingRule rule
        && rule.table() == EARLIER_TABLE
        && rule.mark() == 0x10000
        && rule.mask() == 0x10000;
  }

  /** Removes what is not wanted, once the table of the mesh leads no packet there any more. */
  void removeSurplus() throws InterruptedException {
    repairs.remove(kernel, WHAT, surplus);
    if (surplus.stream().anyMatch(HostRouting::isEarlier)) {
      var _ = new Shell().run("nft delete table " + EARLIER_REPLIES);
    }
  }
}
