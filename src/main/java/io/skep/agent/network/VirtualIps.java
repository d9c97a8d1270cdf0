package io.skep.agent.network;

import io.skep.agent.engine.OverlayNames;
import io.skep.protocol.NetworkUpdate.ServiceEndpoint;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Builds the rules that replace a service's virtual IP by the address of one of its tasks. They are
 * inside each container's network namespace, where they work without help of the host's firewall.
 * The tasks see the client's own address.
 *
 * <p>All services share one map from a virtual IP and a number to a task. {@code nft} reads all
 * chains and maps before each change, so with one for each service, changes would get slow.
 */
final class VirtualIps {
  /** The table in each container, and in the {@link GatewayNamespace}. */
  static final String TABLE = "inet skep";

  /** The client ports of connections that a gateway has translated; the kernel gives lower ones. */
  static final String EARLY_PORTS = "61440-62463";

  /** Tasks are numbered in the connection's mark, from a value that other programs hardly use. */
  private static final int FIRST_TASK = 0x5300_0000;

  /** Chains come in blocks, so that most changes are {@link ElementChanges}. */
  private static final int BLOCK = 16;

  private static final String DECLARED =
      """
      map vips { type ipv4_addr : verdict; }
      map vips6 { type ipv6_addr : verdict; }
      map tasks { type ipv4_addr . mark : ipv4_addr; }
      map tasks6 { type ipv6_addr . mark : ipv6_addr; }
      set idle { type ipv4_addr; }
      set idle6 { type ipv6_addr; }
      """;

  /**
   * A connection that has begun through the gateway stays with it. A virtual IP that no rule has
   * replaced belongs to a service without a ready task.
   *
   * <p>Hooks jump to {@code translate} twice: while the kernel changes the maps, a packet can draw
   * the number of a task that is gone by the next rule.
   */
  private static final String COMMON =
      """
      chain translate {
      tcp flags & (syn|ack) != syn return
      ip daddr vmap @vips
      ip6 daddr vmap @vips6
      }
      chain reset_unserved {
      ip daddr @idle meta l4proto tcp reject with tcp reset
      ip6 daddr @idle6 meta l4proto tcp reject with tcp reset
      }
      chain unserved {
      jump reset_unserved
      ip daddr @idle reject
      ip6 daddr @idle6 reject
      }
      chain choose_forwarded { type nat hook prerouting priority -101;
      jump translate
      jump translate
      }
      """;

  /** The gateway refuses datagrams. If the container did, each {@code sendto} would fail. */
  private static final String OF_CONTAINER =
      COMMON
          + """
          chain choose { type nat hook output priority -101;
          jump names
          jump translate
          jump translate
          jump reset_unserved
          }
          chain quiet { type filter hook ingress device "lo" priority 0;
          %s
          }
          chain refuse_forwarded { type filter hook forward priority 0;
          ct state new jump unserved
          }
          """
              .formatted(InnerResolver.NO_REFUSAL);

  private static final String OF_GATEWAYS =
      COMMON
          + """
          chain passing { type filter hook forward priority 0; policy drop;
          jump unserved
          jump within
          }
          chain early { type nat hook postrouting priority 100;
          ct status dnat meta l4proto { tcp, udp, sctp, icmp } snat ip to ip saddr : %1$s
          ct status dnat meta l4proto { tcp, udp, sctp, ipv6-icmp } snat ip6 to ip6 saddr : %1$s
          }
          chain quiet { type filter hook output priority 0;
          icmp type redirect drop
          icmpv6 type nd-redirect drop
          }
          """
              .formatted(EARLY_PORTS);

  private final Endpoints endpoints;
  private final Map<Set<String>, Ruleset> services = new HashMap<>();
  private final Map<Members, Ruleset> tables = new HashMap<>();

  /** Containers with the same table. */
  private record Members(Set<String> networks, List<String> names) {}

  VirtualIps(Endpoints endpoints) {
    this.endpoints = endpoints;
  }

  /**
   * Returns the table of a container in these networks.
   *
   * @param names the rules for its questions to name servers
   */
  Ruleset ofContainer(Set<String> networks, List<String> names) {
    return tables.computeIfAbsent(
        new Members(networks, names), key -> services(networks).with("names", names, OF_CONTAINER));
  }

  /**
   * Returns the table that serves containers until they have their own. The client keeps its
   * address; its replies are told by their port, and the {@link Shortcuts} bring them back.
   */
  Ruleset ofGateways(Gateways gateways) {
    List<String> within =
        gateways.networks().stream()
            .map(
                each ->
                    "iifname \"%1$s\" oifname \"%1$s\" accept"
                        .formatted(OverlayNames.bridge(each.vxlan())))
            .toList();
    return services(gateways.ids()).with("within", within, OF_GATEWAYS);
  }

  private Ruleset services(Set<String> networks) {
    return services.computeIfAbsent(networks, this::build);
  }

  private Ruleset build(Set<String> networks) {
    Ruleset.Builder table = new Ruleset.Builder();
    for (ServiceEndpoint service : endpoints.state().services().values()) {
      service
          .virtualIps()
          .forEach(
              (network, vip) -> {
                if (networks.contains(network)) {
                  List<String> tasks = endpoints.of(service.id(), network);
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
              });
    }
    return table.build(TABLE, DECLARED, "");
  }

  private static void add(Ruleset.Builder table, String version, String vip, List<String> tasks) {
    if (!table.has(chain(version, Math.max(1, tasks.size())))) {
      int first = Math.max(0, tasks.size() - 1) / BLOCK * BLOCK + 1;
      for (int count = first; count < first + BLOCK; count++) {
        String chain = chain(version, count);
        table.rule(chain, "ct mark set numgen random mod " + count + " offset " + FIRST_TASK);
        table.rule(
            chain,
            "dnat ip" + version + " to ip" + version + " daddr . ct mark map @tasks" + version);
      }
    }
    if (tasks.isEmpty()) {
      table.element("idle" + version, vip);
      return;
    }
    String map = "tasks" + version;
    for (int i = 0; i < tasks.size(); i++) {
      table.element(map, vip + " . " + (FIRST_TASK + i), tasks.get(i));
    }
    table.element("vips" + version, vip, "goto " + chain(version, tasks.size()));
  }

  private static String chain(String version, int count) {
    return "one" + version + "_of_" + count;
  }
}
