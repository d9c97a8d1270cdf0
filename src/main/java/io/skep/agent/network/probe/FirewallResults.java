package io.skep.agent.network.probe;

import io.skep.agent.network.datapath.Tunnel;
import io.skep.agent.network.probe.FirewallProbe.TrafficKind;
import io.skep.protocol.AgentQuestion.Sender;
import io.skep.protocol.HostReport.Blocked;
import io.skep.protocol.HostReport.ClosedPort;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The results of a {@link FirewallCheck}, which sends test packets (probes) through the rules of
 * this host's firewalls.
 *
 * @param blocked the probes that are lost with all firewalls loaded
 * @param blockedByFirewall the blocked probes that each firewall drops on its own
 * @param fixable the blocked probes that pass with the rules of {@link FirewallCommands}
 * @param unmasqueraded the probes that leave the host with their container's address
 * @param unchecked for each firewall that was not probed, a message that says why
 * @param restrictedPorts the published ports that only some clients may use, as in {@code 80/tcp}
 */
record FirewallResults(
    List<Firewall> firewalls,
    List<FirewallProbe> blocked,
    Map<Firewall, List<FirewallProbe>> blockedByFirewall,
    Set<FirewallProbe> fixable,
    List<FirewallProbe> unmasqueraded,
    List<String> unchecked,
    List<String> restrictedPorts) {
  static FirewallResults none(List<String> unchecked) {
    return new FirewallResults(
        List.of(), List.of(), Map.of(), Set.of(), List.of(), unchecked, List.of());
  }

  /** Returns a finding for each kind of blocked traffic, with the command that would allow it. */
  List<Blocked> findings(FirewallCommands commands) {
    List<Blocked> findings = new ArrayList<>();
    blocked.stream()
        .filter(probe -> probe.kind() != TrafficKind.UNDERLAY)
        .collect(
            Collectors.groupingBy(
                probe -> describe(probe.kind()), LinkedHashMap::new, Collectors.toList()))
        .forEach(
            (traffic, probes) ->
                findings.add(
                    new Blocked(
                        blockingNames(probes) + " stops " + traffic + details(probes),
                        command(commands, probes))));
    if (!unmasqueraded.isEmpty()) {
      findings.add(
          new Blocked(
              "no rule masquerades what containers send to the outside",
              unmasqueraded.stream()
                  .flatMap(probe -> commands.masquerading(firewalls, probe).stream())
                  .distinct()
                  .collect(Collectors.joining(" && "))));
    }
    return findings;
  }

  /** Returns the ports closed to other nodes (the underlay) that a known command would open. */
  List<ClosedPort> closedPorts(FirewallCommands commands) {
    return blocked.stream()
        .filter(probe -> probe.kind() == TrafficKind.UNDERLAY)
        .map(
            probe ->
                new ClosedPort(
                    // the other node, and the port it sends to
                    new Sender(probe.from().address(), probe.to().port()),
                    command(commands, List.of(probe))))
        .filter(port -> !port.command().isEmpty())
        .toList();
  }

  private static String describe(TrafficKind kind) {
    return switch (kind) {
      case OVERLAY -> "the first packets and names of containers in overlay networks";
      case OUTBOUND, MASQUERADED -> "what containers send to the outside";
      case MESH_FROM_CLIENT, MESH_FROM_NODE -> "connections to published ports";
      case FROM_TUNNEL, INTO_TUNNEL -> "the traffic of encrypted networks on " + Tunnel.DEVICE;
      case UNDERLAY -> "the packets of other nodes";
    };
  }

  private String details(List<FirewallProbe> probes) {
    if (!probes.getFirst().isMeshTraffic()) {
      return "";
    }
    String ports =
        probes.stream()
            .map(FirewallProbe::portAndProtocol)
            .distinct()
            .collect(Collectors.joining(", "));
    boolean onlyIpv6 = probes.stream().allMatch(probe -> probe.to().isIpv6());
    return " (" + ports + (onlyIpv6 ? ", over IPv6" : "") + ")";
  }

  private List<Firewall> blockingFirewalls(List<FirewallProbe> probes) {
    return firewalls.stream().filter(firewall -> !blockedBy(firewall, probes).isEmpty()).toList();
  }

  private List<FirewallProbe> blockedBy(Firewall firewall, List<FirewallProbe> probes) {
    return blockedByFirewall.getOrDefault(firewall, List.of()).stream()
        .filter(probes::contains)
        .toList();
  }

  private String blockingNames(List<FirewallProbe> probes) {
    String names =
        blockingFirewalls(probes).stream()
            .map(Firewall::displayName)
            .distinct()
            .collect(Collectors.joining(", as well as "));
    return names.isEmpty() ? "a firewall" : names.contains(",") ? names + "," : names;
  }

  /** Returns the command that allows the probes; empty unless it has worked in the check. */
  private String command(FirewallCommands commands, List<FirewallProbe> probes) {
    return fixable.containsAll(probes)
        ? blockingFirewalls(probes).stream()
            .flatMap(
                firewall ->
                    commands.suggestedCommands(firewall, blockedBy(firewall, probes)).stream())
            .distinct()
            .collect(Collectors.joining(" && "))
        : "";
  }
}
