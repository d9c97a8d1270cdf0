package io.skep.agent.network.datapath;

import io.skep.agent.engine.OverlayNames;
import io.skep.agent.network.state.Endpoints;
import io.skep.protocol.NetworkUpdate.ServiceEndpoint;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Builds the nftables rules that DNAT a service's virtual IP to one of its tasks. They are inside
 * each container's network namespace, so they do not depend on the host's firewall, and tasks see
 * the client's real address.
 *
 * <p>All services share one map from a virtual IP and a task number to a task. A map per service
 * would make changes slow, because {@code nft} reads all chains and maps before each change.
 */
public final class VirtualIps {
  /** The address of the engine's DNS server in each container. */
  public static final String ENGINE_RESOLVER = "127.0.0.11";

  /** The source address of the DNS queries that Skep's resolver forwards to the engine's. */
  public static final String FORWARD_SOURCE = "127.0.0.12";

  /** Hides ICMP errors while Skep's resolver is down, so that DNS clients retry and don't fail. */
  private static final String DROP_UNREACHABLE_RULE =
      "ip saddr %s ip daddr != %s icmp type destination-unreachable drop"
          .formatted(ENGINE_RESOLVER, FORWARD_SOURCE);

  /** The table in each container, and in the namespace of the overlay networks' gateways. */
  public static final String TABLE = "inet skep";

  /**
   * Source ports of connections that a gateway has DNATed, for a container too new to have its own
   * rules. They are above the kernel's ephemeral range.
   */
  static final String GATEWAY_NAT_PORTS = "61440-62463";

  /** The conntrack mark holds the chosen task's number plus this base, which others rarely use. */
  private static final int FIRST_TASK_MARK = 0x5300_0000;

  /** Each task count has a chain. Chains are created in blocks, so scaling rarely adds any. */
  private static final int CHAINS_PER_BLOCK = 16;

  private static final String SETS_AND_MAPS =
      """
      map vips { type ipv4_addr : verdict; }
      map vips6 { type ipv6_addr : verdict; }
      map tasks { type ipv4_addr . mark : ipv4_addr; }
      map tasks6 { type ipv6_addr . mark : ipv6_addr; }
      set idle { type ipv4_addr; }
      set idle6 { type ipv6_addr; }
      """;

  /**
   * Only a TCP SYN is translated, so a connection that began through the gateway stays there. A
   * virtual IP that is left untranslated belongs to a service without a ready task (set {@code
   * idle}).
   *
   * <p>Hooks jump to {@code translate} twice, because during an update of the maps a packet can
   * draw the number of a task that is gone by the next rule.
   */
  private static final String COMMON_CHAINS =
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

  /** Leaves rejecting UDP to the gateway; in the container, each {@code sendto} would fail. */
  private static final String CONTAINER_CHAINS =
      COMMON_CHAINS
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
              .formatted(DROP_UNREACHABLE_RULE);

  private static final String GATEWAY_CHAINS =
      COMMON_CHAINS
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
              .formatted(GATEWAY_NAT_PORTS);

  private final Endpoints endpoints;
  private final Map<Set<String>, Ruleset> serviceRules = new HashMap<>();
  private final Map<TableKey, Ruleset> tables = new HashMap<>();

  private record TableKey(Set<String> networks, List<String> dnsRules) {}

  VirtualIps(Endpoints endpoints) {
    this.endpoints = endpoints;
  }

  /** Returns the table for a container in these networks; chain "names" redirects its DNS. */
  Ruleset containerTable(Set<String> networks, List<String> dnsRules) {
    return tables.computeIfAbsent(
        new TableKey(networks, dnsRules),
        key -> serviceRules(networks).with("names", dnsRules, CONTAINER_CHAINS));
  }

  /**
   * Returns the gateway namespace's table, which serves new containers until they have their own.
   * The client keeps its address; the bridges' rules ({@link Shortcuts}) recognize replies by port,
   * and return them to the gateway. The chain "within" accepts traffic inside one network.
   */
  Ruleset gatewayTable(Gateways gateways) {
    List<String> sameBridgeRules =
        gateways.networks().stream()
            .map(
                each ->
                    "iifname \"%1$s\" oifname \"%1$s\" accept"
                        .formatted(OverlayNames.bridgeDevice(each.vxlan())))
            .toList();
    return serviceRules(gateways.ids()).with("within", sameBridgeRules, GATEWAY_CHAINS);
  }

  private Ruleset serviceRules(Set<String> networks) {
    return serviceRules.computeIfAbsent(networks, this::build);
  }

  private Ruleset build(Set<String> networks) {
    Ruleset.Builder table = new Ruleset.Builder();
    for (ServiceEndpoint service : endpoints.state().services().values()) {
      service
          .virtualIps()
          .forEach(
              (network, vip) -> {
                if (networks.contains(network)) {
                  List<String> tasks = endpoints.readyAddresses(service.id(), network);
                  addVirtualIp(table, "", vip, tasks);
                  String vip6 = endpoints.ipv6(network, vip);
                  if (!vip6.isEmpty()) {
                    addVirtualIp(
                        table,
                        "6",
                        vip6,
                        tasks.stream().map(task -> endpoints.ipv6(network, task)).toList());
                  }
                }
              });
    }
    return table.build(TABLE, SETS_AND_MAPS, "");
  }

  private static void addVirtualIp(
      Ruleset.Builder table, String suffix, String vip, List<String> tasks) {
    if (!table.hasChain(chainName(suffix, Math.max(1, tasks.size())))) {
      int first = Math.max(0, tasks.size() - 1) / CHAINS_PER_BLOCK * CHAINS_PER_BLOCK + 1;
      for (int count = first; count < first + CHAINS_PER_BLOCK; count++) {
        String chain = chainName(suffix, count);
        table.rule(chain, "ct mark set numgen random mod " + count + " offset " + FIRST_TASK_MARK);
        table.rule(
            chain, "dnat ip" + suffix + " to ip" + suffix + " daddr . ct mark map @tasks" + suffix);
      }
    }
    if (tasks.isEmpty()) {
      table.element("idle" + suffix, vip);
      return;
    }
    String map = "tasks" + suffix;
    for (int i = 0; i < tasks.size(); i++) {
      table.element(map, vip + " . " + (FIRST_TASK_MARK + i), tasks.get(i));
    }
    table.element("vips" + suffix, vip, "goto " + chainName(suffix, tasks.size()));
  }

  private static String chainName(String suffix, int count) {
    return "one" + suffix + "_of_" + count;
  }
}
