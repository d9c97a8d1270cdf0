package io.skep.agent.network.probe;

import static io.skep.agent.network.probe.AllowRule.shellQuoted;

import io.skep.agent.network.datapath.Tunnel;
import io.skep.agent.network.probe.Firewall.Kind;
import io.skep.agent.network.probe.HostDevices.Device;
import io.skep.model.spec.Ipv4Block;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Writes the commands that make a host's firewall let blocked probes (test connections) pass. */
final class FirewallCommands {
  private final HostDevices host;

  FirewallCommands(HostDevices host) {
    this.host = host;
  }

  List<String> suggestedCommands(Firewall firewall, Collection<FirewallProbe> probes) {
    return switch (firewall.kind()) {
      case NFTABLES, IPTABLES -> plainAllowCommands(firewall, probes);
      case UFW -> rules(firewall, probes).map(AllowRule::forUfw).toList();
      case FIREWALLD ->
          probes.stream().flatMap(probe -> forFirewalld(firewall, probe)).distinct().toList();
    };
  }

  /** Returns plain nft or iptables commands, which also work on a test copy of the firewall. */
  static List<String> plainAllowCommands(Firewall firewall, Collection<FirewallProbe> probes) {
    if (!firewall.isNftTable()) {
      return rules(firewall, probes)
          .map(
              rule ->
                  "%s -I %s %s"
                      .formatted(
                          firewall.tableOrProgram(),
                          chain(firewall, rule.hook()),
                          rule.forIptables()))
          .toList();
    }
    String script =
        rules(firewall, probes)
            .flatMap(
                rule ->
                    firewall.chainsAt(rule.hook()).stream()
                        .map(
                            chain ->
                                "insert rule %s %s %s"
                                    .formatted(
                                        firewall.tableOrProgram(), chain, rule.forNftables())))
            .collect(Collectors.joining("; "));
    return script.isEmpty() ? List.of() : List.of("nft " + shellQuoted(script));
  }

  private static Stream<AllowRule> rules(Firewall firewall, Collection<FirewallProbe> probes) {
    return probes.stream()
        .flatMap(
            probe ->
                Stream.concat(
                    AllowRule.reversePathExemption(probe, firewall.rules()).stream(),
                    AllowRule.of(probe, firewall.kind() != Kind.UFW).stream()))
        .distinct();
  }

  private static String chain(Firewall firewall, String hook) {
    if (firewall.kind() == Kind.UFW) {
      return (firewall.tableOrProgram().startsWith("ip6") ? "ufw6-user-" : "ufw-user-") + hook;
    }
    // Prefers DOCKER-USER, as the engine keeps moving its own chains to the top of FORWARD.
    return hook.equals("forward") && firewall.rules().contains("-A FORWARD -j DOCKER-USER\n")
        ? "DOCKER-USER"
        : hook.toUpperCase(Locale.ROOT);
  }

  private Stream<String> forFirewalld(Firewall firewall, FirewallProbe probe) {
    return switch (probe.kind()) {
      case OVERLAY ->
          host.overlayBridges().stream().flatMap(bridge -> trust(overlayWildcard(bridge)));
      case OUTBOUND, MASQUERADED -> trust(probe.from().device());
      case FROM_TUNNEL -> trust(Tunnel.DEVICE); // the WireGuard device of encrypted networks
      case UNDERLAY ->
          runtimeAndPermanent(
              zoneOption(firewall, probe.from().device())
                  + "--add-rich-rule='rule family=%s source address=%s port port=%d protocol=udp accept'"
                      .formatted(
                          probe.from().isIpv6() ? "ipv6" : "ipv4",
                          probe.from().address(),
                          probe.to().port()));
      // No zone blocks routing mesh or outgoing tunnel traffic. Only the operator's own policy or
      // setting can, and no command is known for that.
      case MESH_FROM_CLIENT, MESH_FROM_NODE, INTO_TUNNEL -> Stream.empty();
    };
  }

  /** Overlay bridges are "ov" plus digits. Keeps one, as "ov+" would match ovs devices too. */
  private static String overlayWildcard(Device bridge) {
    return bridge.name().replaceFirst("^(ov[0-9]).*", "$1+");
  }

  private static Stream<String> trust(String device) {
    return runtimeAndPermanent("--zone=trusted --change-interface=" + device);
  }

  /** Changes both the running and the stored rules, as a reload would remove the engine's rules. */
  private static Stream<String> runtimeAndPermanent(String arguments) {
    return Stream.of("firewall-cmd " + arguments, "firewall-cmd --permanent " + arguments);
  }

  /** Returns the {@code --zone} option for a device; empty for the default zone. */
  private static String zoneOption(Firewall firewall, String device) {
    String name = Pattern.quote(device);
    return Pattern.compile(
            "(?:iifname \""
                + name
                + "\" (?:goto|jump) filter_|INPUT_ZONES -i "
                + name
                + " -g )IN_(?!policy_)([\\w-]+)")
        .matcher(firewall.rules())
        .results()
        .map(found -> "--zone=" + found.group(1) + " ")
        .findFirst()
        .orElse("");
  }

  /** Returns the commands that masquerade the outbound packets of a bridge's containers. */
  List<String> masquerading(List<Firewall> firewalls, FirewallProbe probe) {
    String bridge = probe.from().device();
    String uplink = probe.to().device();
    for (Firewall firewall : firewalls) {
      if (firewall.kind() == Kind.FIREWALLD) {
        return runtimeAndPermanent(zoneOption(firewall, uplink) + "--add-masquerade").toList();
      }
    }
    if (firewalls.stream().anyMatch(firewall -> firewall.kind() == Kind.NFTABLES)) {
      return List.of(
          "nft "
              + shellQuoted(
                  ("add table ip containers; add chain ip containers postrouting { type nat hook postrouting priority srcnat; };"
                          + " add rule ip containers postrouting iifname \"%s\" oifname \"%s\" masquerade")
                      .formatted(bridge, uplink)));
    }
    Ipv4Block subnet =
        host.named(bridge)
            .flatMap(device -> device.firstCidr(false)) // false: IPv4
            .flatMap(Ipv4Block::parse)
            .orElseThrow();
    return List.of(
        "iptables -t nat -A POSTROUTING -s %s -o %s -j MASQUERADE"
            .formatted(subnet, shellQuoted(uplink)));
  }
}
