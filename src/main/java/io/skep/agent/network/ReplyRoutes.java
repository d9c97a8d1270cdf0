package io.skep.agent.network;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The routing that returns a reply to the node from which its connection came: a rule for each
 * node's mark, and a table whose only route leads to that node.
 *
 * <p>The kernel tries rules in turn, for every packet that it forwards. So the rules of nodes from
 * number 64 on stand in groups behind those of the system, and one rule jumps to each group.
 *
 * @param rules as the arguments of {@code ip rule add}
 * @param routes as the arguments of {@code ip route add}
 */
record ReplyRoutes(Set<String> rules, Set<String> routes) {
  /** No routing. */
  static final ReplyRoutes NONE = new ReplyRoutes(Set.of(), Set.of());

  private static final int FIRST_RULES = 100;
  private static final int GROUP_RULES = 40_000;
  private static final int GROUP = 64;

  /** Plus the number of a node. */
  private static final int TABLES = 530_000;

  private static final String RULE =
      "fwmark 0x1[0-9a-f]{4}/0x1ff(ff lookup 5[34][0-9]{4}|c0 goto 40[0-9]{3})";
  private static final Pattern LISTED_RULE = Pattern.compile("(\\d+):\\s+from all (" + RULE + ")");
  private static final Pattern LISTED_ROUTE =
      Pattern.compile("default via \\S+ table 5[34][0-9]{4}");

  /** Returns the routing for the nodes that are neighbours of the mesh's device. */
  static ReplyRoutes of(VxlanDevice mesh, boolean ipv6) {
    Set<String> rules = new TreeSet<>();
    Set<String> routes = new TreeSet<>();
    for (String neighbour : mesh.neighbours().keySet()) {
      if (neighbour.contains(":") == ipv6) {
        int node = MeshAddresses.node(neighbour).orElseThrow();
        int group = node / GROUP;
        int place = group == 0 ? FIRST_RULES : GROUP_RULES + group;
        if (group > 0) {
          rules.add(rule(FIRST_RULES, group * GROUP, "/0x1ffc0 goto " + place));
        }
        rules.add(rule(place, node, "/0x1ffff lookup " + (TABLES + node)));
        routes.add("default via " + neighbour + " table " + (TABLES + node));
      }
    }
    return new ReplyRoutes(rules, routes);
  }

  private static String rule(int place, int node, String rest) {
    return "pref " + place + " fwmark 0x" + Integer.toHexString(MeshAddresses.MARK | node) + rest;
  }

  /** Reads what {@code ip} has printed of all rules, and of the routes over the mesh's device. */
  static ReplyRoutes parse(String rules, String routes) {
    return new ReplyRoutes(
        LISTED_RULE
            .matcher(rules)
            .results()
            .map(rule -> "pref " + rule.group(1) + " " + rule.group(2))
            .collect(Collectors.toSet()),
        LISTED_ROUTE.matcher(routes).results().map(MatchResult::group).collect(Collectors.toSet()));
  }

  /** Returns the commands for {@code ip -batch} that turn other routing into this. */
  List<String> changesFrom(ReplyRoutes before) {
    List<String> commands = new ArrayList<>();
    String device = " dev " + MeshAddresses.DEVICE;
    each("rule del ", before.rules, rules, "", commands);
    each("route del ", before.routes, routes, device, commands);
    each("route replace ", routes, before.routes, device, commands);
    // systemd-networkd removes the rules of others, but not those of the kernel.
    each("rule add ", rules, before.rules, " protocol kernel", commands);
    return commands;
  }

  private static void each(
      String verb, Collection<String> all, Set<String> but, String end, List<String> commands) {
    all.stream().filter(one -> !but.contains(one)).forEach(one -> commands.add(verb + one + end));
  }

  /** Returns a script that removes the rules; the routes go with the device. */
  static String removal(String version) {
    return """
        ip %s rule show 2>/dev/null |
          sed -nE 's,^([0-9]+):[[:space:]]+from all (%s).*,rule del pref \\1 \\2,p' |
          ip %s -force -batch - 2>/dev/null
        """
        .formatted(version, RULE, version);
  }
}
