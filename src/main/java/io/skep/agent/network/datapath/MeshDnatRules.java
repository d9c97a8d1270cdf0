package io.skep.agent.network.datapath;

import io.skep.agent.network.datapath.MeshPorts.PortGroup;
import io.skep.agent.network.datapath.RoutingMesh.PublishedPort;
import io.skep.model.address.PublishScope;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Writes the DNAT rules that forward connections on published ports to tasks. Each group of ports
 * has two chains: {@code all_*} balances client connections over all tasks, and {@code own_*} sends
 * connections that another node has forwarded to local tasks.
 *
 * <p>Single ports are dispatched to these chains by a map, and ranges by one rule each. An interval
 * map would serve both, but older kernels reject some changes to one within a transaction.
 */
public final class MeshDnatRules {
  /** The map from single ports to their {@code all_*} chains. */
  public static final String PUBLISHED = "published";

  /** The chain that dispatches ranges. Its name sorts after the chains that it jumps to. */
  public static final String PUBLISHED_RANGES = "ranges_published";

  public static final List<String> PROTOCOLS = List.of("tcp", "udp", "sctp");

  /** Shorter runs of consecutive ports go into the map, so that few rules are tried in turn. */
  private static final int MIN_RANGE_PORTS = 16;

  /**
   * Where the connections of a service go, for one IP version.
   *
   * @param local the addresses of the ready tasks on this node
   * @param remote for each ready task elsewhere, the mesh address of its node
   * @param fallback all of the service's tasks on this node. They take forwarded connections if
   *     none is ready, because nodes learn of readiness at slightly different times.
   */
  record Destinations(
      boolean ipv6, List<String> local, List<String> remote, List<String> fallback) {
    private String ip() {
      return ipv6 ? "ip6" : "ip";
    }
  }

  private record PortRun(long first, long last) {}

  private final Ruleset.Builder table;
  private final Predicate<PublishedPort> isPortFree; // not in use on the host

  MeshDnatRules(Ruleset.Builder table, Predicate<PublishedPort> isPortFree) {
    this.table = table;
    this.isPortFree = isPortFree;
    // The chain "masks" and the sets "masked_*" are for masquerading.
    List.of(PUBLISHED_RANGES, "ranges_own", "masks").forEach(table::chain);
    for (String protocol : PROTOCOLS) {
      table.rule("masks", masquerade(protocol, "@masked_" + protocol));
    }
  }

  /** Adds a group's rules. With {@code masquerade}, tasks see a node's address as the client. */
  void publish(PortGroup group, List<Destinations> perIpVersion, boolean masquerade) {
    String protocol = group.first().protocol();
    String name = protocol + "_" + group.first().number();
    List<PortRun> runs = portRuns(group, port -> true);
    List<String> clientRules = new ArrayList<>();
    for (Destinations destinations : perIpVersion) {
      clientRules.addAll(clientRules(group, destinations));
      List<String> local =
          destinations.local().isEmpty() ? destinations.fallback() : destinations.local();
      balanceRules(match(group, destinations), destinations, local, targetPort(group))
          .forEach(rule -> table.rule("own_" + name, rule));
    }
    if (table.hasChain("own_" + name)) {
      dispatch("own", protocol, runs, "own_" + name);
    }
    List<PortRun> freeRuns = portRuns(group, isPortFree);
    if (!clientRules.isEmpty() && !freeRuns.isEmpty()) {
      if (group.first().overlapsHostResolver()) {
        // Port 53: leave loopback addresses to the host's resolver, except a free 127.0.0.1.
        String exceptLocalhost =
            isPortFree.test(group.first().atLocalhost()) ? "ip daddr != 127.0.0.1 " : "";
        table.rule("all_" + name, exceptLocalhost + "ip daddr 127.0.0.0/8 return");
      }
      clientRules.forEach(rule -> table.rule("all_" + name, rule));
      dispatch(PUBLISHED, protocol, freeRuns, "all_" + name);
    }
    if (masquerade) {
      runs.forEach(run -> masquerade(protocol, run));
    }
  }

  private static List<String> clientRules(PortGroup group, Destinations destinations) {
    PublishScope scope = group.first().scope();
    List<String> blocks =
        scope.cidrs().stream().filter(block -> block.contains(":") == destinations.ipv6()).toList();
    if (blocks.isEmpty()) {
      return List.of();
    }
    String match = match(group, destinations);
    if (!blocks.getFirst().endsWith("/0")) {
      match += destinations.ip() + " daddr { " + String.join(", ", blocks) + " } ";
    }
    if (destinations.remote().isEmpty()) {
      return balanceRules(match, destinations, destinations.local(), targetPort(group));
    }
    List<String> rules = new ArrayList<>();
    if (!destinations.local().isEmpty()) {
      int all = destinations.local().size() + destinations.remote().size();
      String localShare = "numgen random mod " + all + " < " + destinations.local().size() + " ";
      rules.add(match + localShare + dnat(destinations, destinations.local(), targetPort(group)));
    }
    rules.addAll(
        balanceRules(match, destinations, destinations.remote(), "")); // Keeps the published port.
    return rules;
  }

  /**
   * Returns rules that DNAT every matching connection. The last is a fallback without an address
   * map, because a packet that is in a chain while the kernel replaces it finds its maps empty.
   */
  private static List<String> balanceRules(
      String match, Destinations destinations, List<String> addresses, String port) {
    return Stream.of(addresses, addresses.stream().limit(1).toList())
        .filter(targets -> !targets.isEmpty())
        .distinct()
        .map(targets -> match + dnat(destinations, targets, port))
        .toList();
  }

  private static String match(PortGroup group, Destinations destinations) {
    return "meta nfproto ipv"
        + (destinations.ipv6() ? 6 : 4)
        + " meta l4proto "
        + group.first().protocol()
        + " ";
  }

  /** Returns the port part of a DNAT target; empty if the published port is kept. */
  private static String targetPort(PortGroup group) {
    String protocol = group.first().protocol();
    if (group.needsTargetMap()) {
      return " : " + protocol + " dport map @targets_" + protocol;
    }
    return group.oneTarget() ? " : " + group.targets().getFirst() : "";
  }

  /** Returns a DNAT statement that picks one of the addresses at random for each connection. */
  private static String dnat(Destinations destinations, List<String> addresses, String port) {
    String start = "dnat " + destinations.ip() + " to ";
    if (addresses.size() == 1) {
      String address = addresses.getFirst();
      return start
          + (destinations.ipv6() && !port.isEmpty() ? "[" + address + "]" : address)
          + port;
    }
    String choice = "numgen random mod " + addresses.size() + " map { ";
    return IntStream.range(0, addresses.size())
        .mapToObj(i -> i + " : " + addresses.get(i))
        .collect(Collectors.joining(", ", start + choice, " }" + port));
  }

  private void dispatch(String map, String protocol, List<PortRun> runs, String chain) {
    for (PortRun run : runs) {
      if (isRange(run)) {
        table.rule("ranges_" + map, protocol + " dport " + rangeText(run) + " goto " + chain);
      } else {
        for (long port = run.first(); port <= run.last(); port++) {
          table.element(map, protocol + " . " + port, "goto " + chain);
        }
      }
    }
  }

  private void masquerade(String protocol, PortRun run) {
    if (isRange(run)) {
      table.rule("masks", masquerade(protocol, rangeText(run)));
    } else {
      for (long port = run.first(); port <= run.last(); port++) {
        table.element("masked_" + protocol, Long.toString(port));
      }
    }
  }

  private static String masquerade(String protocol, String ports) {
    return "meta l4proto " + protocol + " ct original proto-dst " + ports + " masquerade";
  }

  private static boolean isRange(PortRun run) {
    return run.last() - run.first() + 1 >= MIN_RANGE_PORTS;
  }

  private static String rangeText(PortRun run) {
    return run.first() + "-" + run.last();
  }

  /** Returns the runs of consecutive ports among those that pass the filter. */
  private static List<PortRun> portRuns(PortGroup group, Predicate<PublishedPort> filter) {
    List<PortRun> runs = new ArrayList<>();
    long first = -1;
    long last = -1;
    for (PublishedPort port : group.ports()) {
      if (filter.test(port)) {
        if (port.number() > last + 1) {
          if (first > 0) {
            runs.add(new PortRun(first, last));
          }
          first = port.number();
        }
        last = port.number();
      }
    }
    if (first > 0) {
      runs.add(new PortRun(first, last));
    }
    return runs;
  }
}
