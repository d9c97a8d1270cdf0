package io.skep.agent.network.datapath;

import io.skep.agent.network.datapath.RulesSnapshot.Section;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/** Computes the iptables commands that let swarm traffic pass the host's and Docker's firewall. */
final class IptablesRules {
  private static final String APPEND_PREFIX = "-A DOCKER-USER ";
  private static final String ACCEPT_DNAT = " -m conntrack --ctstate DNAT -j ACCEPT";

  /** The iptables comment tells these rules from a user's rules for a bridge of the same name. */
  private static final String ACCEPT_OVERLAY = " -m comment --comment skep-overlay -j ACCEPT";

  private static final String TUNNEL_COMMENT = "--comment skep-tunnel";
  private static final String DNS_COMMENT = "--comment skep-names";
  private static final String LINK_LOCAL_COMMENT = "--comment skep-nodes";

  private IptablesRules() {}

  /** Returns the commands for the routing mesh (published ports), overlays, DNS and WireGuard. */
  static List<RepairCommand> repairCommands(
      RulesSnapshot actual, DesiredNetworks desired, int vxlanPort) {
    List<String> overlayBridges =
        desired.devices().stream()
            .map(VxlanDevice::master)
            .filter(name -> !name.isEmpty())
            .toList();
    List<String> input = actual.chain(Section.FILTER, "INPUT");
    return Stream.of(
            dockerUserCommands(false, actual.chain(Section.FILTER, "DOCKER-USER"), overlayBridges),
            // FORWARD6 is the section of the snapshot that ip6tables has listed.
            dockerUserCommands(true, actual.chain(Section.FORWARD6, "DOCKER-USER"), overlayBridges),
            tunnelCommands(input, !desired.tunnel().equals(Tunnel.NONE), vxlanPort),
            dnsCommands(input, desired.dnsAddresses()),
            chainOrderCommands(actual.chain(Section.FILTER, "FORWARD")),
            linkLocalCommands(actual.chain(Section.FILTER, "OUTPUT"), vxlanPort))
        .flatMap(List::stream)
        .toList();
  }

  /**
   * Returns the commands that put Skep's rules for the mesh and these overlay bridges into
   * DOCKER-USER, after the user's own. {@code chain} is empty if Docker manages no firewall.
   */
  static List<RepairCommand> dockerUserCommands(
      boolean ipv6, List<String> chain, List<String> overlays) {
    String tool = tool(ipv6);
    if (chain.isEmpty()) {
      return List.of();
    }
    List<String> rules =
        chain.stream()
            .filter(line -> line.startsWith(APPEND_PREFIX))
            .map(line -> line.substring(APPEND_PREFIX.length()))
            .toList();
    int returnIndex = rules.lastIndexOf("-j RETURN");
    int position = returnIndex < 0 ? rules.size() + 1 : returnIndex + 1;
    List<String> desired = new ArrayList<>(meshRules(ipv6));
    overlays.forEach(bridge -> desired.add("-i " + bridge + " -o " + bridge + ACCEPT_OVERLAY));
    List<RepairCommand> all = new ArrayList<>();
    for (String rule : desired) {
      if (!rules.contains(rule)) {
        String command = "%s -w -I DOCKER-USER %d %s".formatted(tool, position, rule);
        all.add(new RepairCommand(tool + ": no " + rule, command));
      }
    }
    for (String rule : rules) {
      if (rule.matches("-i ov[0-9]+ -o ov[0-9]+" + ACCEPT_OVERLAY) && !desired.contains(rule)) {
        all.add(
            new RepairCommand(tool + ": needless " + rule, tool + " -w -D DOCKER-USER " + rule));
      }
    }
    return all;
  }

  /**
   * Returns the command that moves DOCKER-USER back before the engine's isolation chain. Engines
   * before 28 get this order wrong when firewalld reloads.
   */
  static List<RepairCommand> chainOrderCommands(List<String> forward) {
    int isolation = forward.indexOf("-A FORWARD -j DOCKER-ISOLATION-STAGE-1");
    return isolation >= 0 && forward.indexOf("-A FORWARD -j DOCKER-USER") > isolation
        ? List.of(
            new RepairCommand(
                "iptables: DOCKER-USER comes too late",
                """
                iptables-restore -w --noflush <<'END'
                *filter
                -D FORWARD -j DOCKER-USER
                -I FORWARD -j DOCKER-USER
                COMMIT
                END\
                """))
        : List.of();
  }

  private static String tool(boolean ipv6) {
    return ipv6 ? "ip6tables" : "iptables";
  }

  private static List<String> meshRules(boolean ipv6) {
    List<String> rules = new ArrayList<>();
    Stream.concat(Stream.of(MeshAddresses.DEVICE), MeshAddresses.BRIDGES.stream())
        .flatMap(device -> Stream.of("-i " + device, "-o " + device))
        .forEach(match -> rules.add(match + ACCEPT_DNAT));
    for (String bridge : ipv6 ? MeshAddresses.BRIDGES : List.<String>of()) {
      // The engine has no outbound rules for the mesh's IPv6 subnets, as it does not know them.
      String subnet = MeshIpv6.subnet(bridge);
      rules.add("-s %s -i %s ! -o %s -j ACCEPT".formatted(subnet, bridge, bridge));
      rules.add(
          "-d %s -o %s -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT"
              .formatted(subnet, bridge));
    }
    return rules;
  }

  /**
   * Returns the commands that accept VXLAN packets from the tunnel. After decryption they pass
   * INPUT a second time, with source addresses that the operator's rules do not know.
   */
  static List<RepairCommand> tunnelCommands(List<String> input, boolean needed, int vxlanPort) {
    String rule =
        "INPUT -i %s -p udp -m udp --dport %d -m comment %s -j ACCEPT"
            .formatted(Tunnel.DEVICE, vxlanPort, TUNNEL_COMMENT);
    return syncCommented(input, TUNNEL_COMMENT, needed ? List.of(rule) : List.of());
  }

  /**
   * Returns the commands that let the host send to the mesh and tunnel addresses of other nodes,
   * which are link-local, even if it filters that range, as the images of Oracle Cloud do.
   */
  static List<RepairCommand> linkLocalCommands(List<String> output, int vxlanPort) {
    String suffix = " -m comment " + LINK_LOCAL_COMMENT + " -j ACCEPT";
    return syncCommented(
        output,
        LINK_LOCAL_COMMENT,
        output.stream().anyMatch(line -> line.contains(" -d 169.254.0.0/16 "))
            ? List.of(
                "OUTPUT -o " + Tunnel.DEVICE + " -p udp -m udp --dport " + vxlanPort + suffix,
                "OUTPUT -d "
                    + MeshAddresses.ADDRESS_RANGE
                    + " -m conntrack --ctstate DNAT"
                    + suffix)
            : List.of());
  }

  private static List<RepairCommand> dnsCommands(List<String> input, Collection<String> addresses) {
    List<String> rules = new ArrayList<>();
    for (String address : addresses) {
      for (String protocol : List.of("tcp", "udp")) {
        rules.add(
            "INPUT -d %s/32 -p %s -m %s --dport 53 -m comment %s -j ACCEPT"
                .formatted(address, protocol, protocol, DNS_COMMENT));
      }
    }
    return syncCommented(input, DNS_COMMENT, rules);
  }

  /** Returns the commands that make these the only rules with the comment. New ones go first. */
  private static List<RepairCommand> syncCommented(
      List<String> chain, String comment, List<String> rules) {
    List<RepairCommand> all = new ArrayList<>();
    for (String rule : rules) {
      if (!chain.isEmpty() && !chain.contains("-A " + rule)) {
        all.add(new RepairCommand("iptables: no " + rule, "iptables -w -I " + rule));
      }
    }
    for (String line : chain) {
      if (line.contains(comment) && !rules.contains(line.substring("-A ".length()))) {
        all.add(
            new RepairCommand("iptables: needless " + line, "iptables -w -D" + line.substring(2)));
      }
    }
    return all;
  }

  static String removalScript() {
    StringBuilder script =
        new StringBuilder(
            removalScript(
                "iptables", "INPUT", ".* " + TUNNEL_COMMENT + " .*\n.* " + DNS_COMMENT + " .*"));
    script.append(removalScript("iptables", "OUTPUT", ".* " + LINK_LOCAL_COMMENT + " .*"));
    for (boolean ipv6 : List.of(false, true)) {
      String rules =
          "-i ov[0-9]* -o ov[0-9]*" + ACCEPT_OVERLAY + "\n" + String.join("\n", meshRules(ipv6));
      script.append(removalScript(tool(ipv6), "DOCKER-USER", rules));
    }
    return script.toString();
  }

  /** Returns a script that removes the rules that match any pattern; one pattern per line. */
  private static String removalScript(String tool, String chain, String patterns) {
    return """
        TOOL -w -S CHAIN 2>/dev/null | sed 's/^-A CHAIN //' | grep -x -e 'PATTERNS' |
          while read -r rule; do TOOL -w -D CHAIN $rule; done
        """
        .replace("TOOL", tool)
        .replace("CHAIN", chain)
        .replace("PATTERNS", patterns);
  }
}
