package io.skep.agent.network;

import io.skep.agent.engine.NetworkedContainer;
import io.skep.agent.engine.OverlayNames;
import io.skep.protocol.NetworkUpdate.ServiceEndpoint;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Builds the rules inside a container's network namespace that replace a service's virtual IP by
 * the address of one of its tasks. There they work without help of the host's firewall, and the
 * tasks see the client's own address.
 *
 * <p>All services share one map from a virtual IP and a number to a task. {@code nft} reads all
 * chains and maps before each change, so with one for each service, changes would get slow.
 */
final class VirtualIps {
  /** The table in each container. */
  static final String TABLE = "inet skep";

  /** Tasks are numbered in the connection's mark, from a value that other programs hardly use. */
  private static final int FIRST_TASK = 0x5300_0000;

  private static final String DECLARED =
      """
      map vips { type ipv4_addr : verdict; }
      map vips6 { type ipv6_addr : verdict; }
      map tasks { type ipv4_addr . mark : ipv4_addr; }
      map tasks6 { type ipv6_addr . mark : ipv6_addr; }
      set idle { type ipv4_addr; }
      set idle6 { type ipv6_addr; }
      """;

  /** A virtual IP that no rule has replaced belongs to a service without a ready task. */
  private static final String HOOKS =
      """
      chain choose { type nat hook output priority -101;
      jump names
      ip daddr vmap @vips
      ip6 daddr vmap @vips6
      }
      chain refuse { type filter hook output priority 0;
      ip daddr @idle meta l4proto tcp reject with tcp reset
      ip daddr @idle reject
      ip6 daddr @idle6 meta l4proto tcp reject with tcp reset
      ip6 daddr @idle6 reject
      %s
      }
      """
          .formatted(InnerResolver.NO_REFUSAL);

  /**
   * For containers that were connected to a network later, have no {@link InnerResolver}, and ask
   * the host's name servers. This node's own one passes on what it does not know.
   */
  private static final String ASK_HERE =
      "meta l4proto { tcp, udp } th dport 53 ip daddr != { 127.0.0.0/8, %s } dnat ip to %s"
          .formatted(OverlayNames.NAME_SERVER, OverlayNames.NAME_SERVER);

  private VirtualIps() {}

  /**
   * Containers with the same table.
   *
   * @param resolved as in {@link NetworkedContainer}
   * @param inner whether they have an {@link InnerResolver}
   */
  record Members(Set<String> networks, boolean resolved, boolean inner) {}

  /** Returns the table for such containers. */
  static Ruleset table(Endpoints endpoints, Members members) {
    Ruleset.Builder table = new Ruleset.Builder();
    Set<String> networks = members.networks();
    table.chain("names");
    if (members.inner()) {
      table.rule("names", InnerResolver.REDIRECT);
    } else if (!members.resolved()) {
      table.rule("names", ASK_HERE);
    }
    for (ServiceEndpoint service : endpoints.state().services().values()) {
      for (String network : new TreeSet<>(service.virtualIps().keySet())) {
        if (networks.contains(network)) {
          List<String> tasks = endpoints.of(service.id(), network);
          String vip = service.virtualIps().getOrDefault(network, "");
          add(table, "", vip, tasks);
          String vip6 = endpoints.ipv6(network, vip);
          if (!vip6.isEmpty()) {
            add(
                table,
                "6",
                vip6,
                tasks.stream().map(task -> endpoints.ipv6(network, task)).toList());
          }
        }
      }
    }
    return table.build(TABLE, DECLARED, HOOKS);
  }

  private static void add(Ruleset.Builder table, String version, String vip, List<String> tasks) {
    if (tasks.isEmpty()) {
      table.element("idle" + version, vip);
      return;
    }
    String chain = "one" + version + "_of_" + tasks.size();
    if (!table.has(chain)) {
      table.rule(chain, "ct mark set numgen random mod " + tasks.size() + " offset " + FIRST_TASK);
      table.rule(chain, "dnat ip%1$s to ip%1$s daddr . ct mark map @tasks%1$s".formatted(version));
    }
    for (int i = 0; i < tasks.size(); i++) {
      table.element("tasks" + version, vip + " . " + (FIRST_TASK + i), tasks.get(i));
    }
    table.element("vips" + version, vip, "goto " + chain);
  }
}
