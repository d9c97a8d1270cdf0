package io.skep.agent.network.probe;

import io.skep.agent.network.probe.FirewallProbe.TrafficKind;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Sends probes (test packets) through copies of a host's firewalls in a {@link ProbeHost}, a
 * simulation of the host in network namespaces: first through all firewalls, then the lost probes
 * through each firewall alone, and last through all firewalls with the suggested allow rules added.
 */
final class FirewallCheck {
  /** New devices may drop the first SYN, and TCP retransmits it only after a second. */
  private static final Duration WARM_UP_TIMEOUT = Duration.ofSeconds(2);

  /** The kernel forwards a probe during the send call, so a short wait is enough to detect loss. */
  private static final Duration PROBE_TIMEOUT = Duration.ofMillis(300);

  private FirewallCheck() {}

  static FirewallResults run(List<Firewall> firewalls, List<FirewallProbe> planned)
      throws IOException, InterruptedException {
    try (ProbeHost host = ProbeHost.of(planned)) {
      List<FirewallProbe> masqueraded =
          planned.stream().filter(probe -> probe.kind() == TrafficKind.MASQUERADED).toList();
      List<FirewallProbe> probes = new ArrayList<>(planned);
      probes.removeAll(masqueraded);
      probes.retainAll(passingWithoutFirewall(host, probes));
      List<Firewall> loaded = new ArrayList<>();
      List<String> unchecked = new ArrayList<>();
      for (Firewall firewall : firewalls) {
        String errors =
            firewall.usesNfqueue() ? "it leaves packets to a program" : host.load(firewall);
        if (errors.isEmpty()) {
          loaded.add(firewall);
        } else {
          host.unload(firewall);
          unchecked.add(
              firewall.displayName()
                  + " was not checked: "
                  + errors.lines().findFirst().orElse(""));
        }
      }
      Set<FirewallProbe> passed = host.passing(probes, PROBE_TIMEOUT);
      List<FirewallProbe> blocked = FirewallProbePlan.wronglyBlocked(probes, passed);
      List<String> restrictedPorts = // Published ports that are closed to some clients on purpose.
          probes.stream()
              .filter(probe -> !passed.contains(probe) && !blocked.contains(probe))
              .filter(probe -> FirewallProbePlan.isInternetClient(probe.from()))
              .map(FirewallProbe::portAndProtocol)
              .distinct()
              .toList();
      Map<Firewall, List<FirewallProbe>> blockedByFirewall =
          findBlockingFirewalls(host, loaded, blocked);
      Set<FirewallProbe> fixable = new HashSet<>();
      if (!blocked.isEmpty()) {
        for (Map.Entry<Firewall, List<FirewallProbe>> each : blockedByFirewall.entrySet()) {
          host.changeFirewalls(FirewallCommands.plainAllowCommands(each.getKey(), each.getValue()));
        }
        fixable.addAll(host.passing(blocked, PROBE_TIMEOUT));
      }
      // Masquerading can be tested only if outbound packets pass, and only with all firewalls
      // loaded, because an unchecked one may be what masquerades.
      List<FirewallProbe> unmasqueraded = new ArrayList<>();
      if (unchecked.isEmpty()
          && blocked.stream()
              .filter(probe -> probe.kind() == TrafficKind.OUTBOUND)
              .allMatch(fixable::contains)) {
        unmasqueraded.addAll(masqueraded);
        unmasqueraded.removeAll(host.passing(masqueraded, PROBE_TIMEOUT));
      }
      return new FirewallResults(
          loaded, blocked, blockedByFirewall, fixable, unmasqueraded, unchecked, restrictedPorts);
    }
  }

  /** Returns the probes that pass without any firewall; the others would prove nothing. */
  static Set<FirewallProbe> passingWithoutFirewall(ProbeHost host, List<FirewallProbe> probes)
      throws IOException {
    Set<FirewallProbe> passed = new HashSet<>(host.passing(probes, PROBE_TIMEOUT));
    List<FirewallProbe> late = probes.stream().filter(probe -> !passed.contains(probe)).toList();
    if (!late.isEmpty()) {
      passed.addAll(host.passing(late, WARM_UP_TIMEOUT));
      passed.addAll(host.passing(late, PROBE_TIMEOUT));
    }
    return passed;
  }

  /** Returns the probes that each firewall blocks alone. Leaves all firewalls loaded again. */
  private static Map<Firewall, List<FirewallProbe>> findBlockingFirewalls(
      ProbeHost host, List<Firewall> loaded, List<FirewallProbe> blocked)
      throws IOException, InterruptedException {
    Map<Firewall, List<FirewallProbe>> blockedByFirewall = new LinkedHashMap<>();
    if (blocked.isEmpty()) {
      return blockedByFirewall;
    }
    List<Firewall> suspects = loaded.stream().filter(Firewall::hasDropOrReject).toList();
    for (Firewall firewall : suspects) {
      host.unload(firewall);
    }
    for (Firewall firewall : suspects) {
      host.load(firewall);
      Set<FirewallProbe> passed = host.passing(blocked, PROBE_TIMEOUT);
      blockedByFirewall.put(
          firewall, blocked.stream().filter(probe -> !passed.contains(probe)).toList());
      host.unload(firewall);
    }
    for (Firewall firewall : suspects) {
      host.load(firewall);
    }
    return blockedByFirewall;
  }
}
