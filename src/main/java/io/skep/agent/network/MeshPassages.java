package io.skep.agent.network;

import io.skep.agent.network.KernelReading.Section;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/** Computes the iptables commands that let swarm traffic pass the host's and engine's firewall. */
final class MeshPassages {
  private static final String ADD = "-A DOCKER-USER ";
  private static final String TRANSLATED = " -m conntrack --ctstate DNAT -j ACCEPT";

  /** The comment distinguishes these rules from a user's rules for a bridge of such a name. */
  private static final String OF_OVERLAY = " -m comment --comment skep-overlay -j ACCEPT";

  private static final String OF_TUNNEL = "--comment skep-tunnel";

  private static final String OF_NAMES = "--comment skep-names";

  private static final String OF_LINK_LOCAL = "--comment skep-nodes";

  private MeshPassages() {}

  /** Returns the commands for the mesh, overlay networks, DNS and the WireGuard tunnel. */
  static List<Correction> all(KernelReading is, WantedNetworks wanted, int port) {
    List<String> overlays =
        wanted.devices().stream().map(VxlanDevice::master).filter(name -> !name.isEmpty()).toList();
    List<String> input = is.chain(Section.FILTER, "INPUT");
    return Stream.of(
            corrections(false, is.chain(Section.FILTER, "DOCKER-USER"), overlays),
            corrections(true, is.chain(Section.FORWARD6, "DOCKER-USER"), overlays),
            tunnel(input, !wanted.tunnel().equals(Tunnel.NONE), port),
            names(input, wanted.names()),
            usersFirst(is.chain(Section.FILTER, "FORWARD")),
            linkLocal(is.chain(Section.FILTER, "OUTPUT"), port))
        .flatMap(List::stream)
        .toList();
  }

  /**
   * Returns the commands that put Skep's rules into DOCKER-USER, after the user's own rules.
   *
   * @param chain the chain's current lines; none if the engine does not manage the firewall
   * @param overlays the bridges of this node's overlay networks
   */
  static List<Correction> corrections(boolean ipv6, List<String> chain, List<String> overlays) {
    String tool = tool(ipv6);
    if (chain.isEmpty()) {
      return List.of();
    }
    List<String> rules =
        chain.stream()
            .filter(line -> line.startsWith(ADD))
            .map(line -> line.substring(ADD.length()))
            .toList();
    int end = rules.lastIndexOf("-j RETURN");
    int place = end < 0 ? rules.size() + 1 : end + 1;
    List<String> wanted = new ArrayList<>(ofMesh(ipv6));
    overlays.forEach(bridge -> wanted.add("-i " + bridge + " -o " + bridge + OF_OVERLAY));
    List<Correction> all = new ArrayList<>();
    for (String rule : wanted) {
      if (!rules.contains(rule)) {
        String command = "%s -w -I DOCKER-USER %d %s".formatted(tool, place, rule);
        all.add(new Correction(tool + ": no " + rule, command));
      }
    }
    for (String rule : rules) {
      if (rule.matches("-i ov[0-9]+ -o ov[0-9]+" + OF_OVERLAY) && !wanted.contains(rule)) {
        all.add(new Correction(tool + ": needless " + rule, tool + " -w -D DOCKER-USER " + rule));
      }
    }
    return all;
  }

  /**
   * Returns the command that moves DOCKER-USER back before the engine's isolation chain. Engines
   * before 28 get this order wrong when firewalld reloads.
   */
  static List<Correction> usersFirst(List<String> forward) {
    int isolation = forward.indexOf("-A FORWARD -j DOCKER-ISOLATION-STAGE-1");
    return isolation >= 0 && forward.indexOf("-A FORWARD -j DOCKER-USER") > isolation
        ? List.of(
            new Correction(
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

  private static List<String> ofMesh(boolean ipv6) {
    List<String> rules = new ArrayList<>();
    Stream.concat(Stream.of(MeshAddresses.DEVICE), MeshAddresses.BRIDGES.stream())
        .flatMap(device -> Stream.of("-i " + device, "-o " + device))
        .forEach(way -> rules.add(way + TRANSLATED));
    for (String bridge : ipv6 ? MeshAddresses.BRIDGES : List.<String>of()) {
      // The engine has no outbound rules for these addresses, as it does not know of them.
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
  static List<Correction> tunnel(List<String> input, boolean wanted, int port) {
    String rule =
        "INPUT -i %s -p udp -m udp --dport %d -m comment %s -j ACCEPT"
            .formatted(Tunnel.DEVICE, port, OF_TUNNEL);
    return commented(input, OF_TUNNEL, wanted ? List.of(rule) : List.of());
  }

  /**
   * Returns the commands that let the host send to other nodes even if it filters all link-local
   * destinations, as the images of Oracle Cloud do.
   */
  static List<Correction> linkLocal(List<String> output, int port) {
    String end = " -m comment " + OF_LINK_LOCAL + " -j ACCEPT";
    return commented(
        output,
        OF_LINK_LOCAL,
        output.stream().anyMatch(line -> line.contains(" -d 169.254.0.0/16 "))
            ? List.of(
                "OUTPUT -o " + Tunnel.DEVICE + " -p udp -m udp --dport " + port + end,
                "OUTPUT -d " + MeshAddresses.BLOCK + " -m conntrack --ctstate DNAT" + end)
            : List.of());
  }

  /** Returns the commands that accept DNS queries to these addresses of the host. */
  private static List<Correction> names(List<String> input, Collection<String> addresses) {
    List<String> rules = new ArrayList<>();
    for (String address : addresses) {
      for (String protocol : List.of("tcp", "udp")) {
        rules.add(
            "INPUT -d %s/32 -p %s -m %s --dport 53 -m comment %s -j ACCEPT"
                .formatted(address, protocol, protocol, OF_NAMES));
      }
    }
    return commented(input, OF_NAMES, rules);
  }

  /** Returns the commands that make these the only rules with the comment. New ones go first. */
  private static List<Correction> commented(
      List<String> chain, String comment, List<String> rules) {
    List<Correction> all = new ArrayList<>();
    for (String rule : rules) {
      if (!chain.isEmpty() && !chain.contains("-A " + rule)) {
        all.add(new Correction("iptables: no " + rule, "iptables -w -I " + rule));
      }
    }
    for (String line : chain) {
      if (line.contains(comment) && !rules.contains(line.substring("-A ".length()))) {
        all.add(new Correction("iptables: needless " + line, "iptables -w -D" + line.substring(2)));
      }
    }
    return all;
  }

  /** Returns a script that removes all of Skep's rules. */
  static String removal() {
    StringBuilder script =
        new StringBuilder(
            removal("iptables", "INPUT", ".* " + OF_TUNNEL + " .*\n.* " + OF_NAMES + " .*"));
    script.append(removal("iptables", "OUTPUT", ".* " + OF_LINK_LOCAL + " .*"));
    for (boolean ipv6 : List.of(false, true)) {
      String rules =
          "-i ov[0-9]* -o ov[0-9]*" + OF_OVERLAY + "\n" + String.join("\n", ofMesh(ipv6));
      script.append(removal(tool(ipv6), "DOCKER-USER", rules));
    }
    return script.toString();
  }

  /** Returns a script that removes the rules that match any pattern; one pattern per line. */
  private static String removal(String tool, String chain, String patterns) {
    return """
        TOOL -w -S CHAIN 2>/dev/null | sed 's/^-A CHAIN //' | grep -x -e 'PATTERNS' |
          while read -r rule; do TOOL -w -D CHAIN $rule; done
        """
        .replace("TOOL", tool)
        .replace("CHAIN", chain)
        .replace("PATTERNS", patterns);
  }
}
