package io.skep.agent.network;

import io.skep.agent.network.FirewallProbe.Way;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Sends probes through copies of a host's firewalls in a {@link ProbeHost}: first through all, then
 * the lost probes through each alone, and last through all with the suggested allow rules added.
 */
final class FirewallCheck {
  /** New devices may drop the first SYN, and TCP retransmits it only after a second. */
  private static final Duration WITHOUT_FIREWALL = Duration.ofSeconds(2);

  /** The kernel forwards a probe during the send call, so a short wait is enough to detect loss. */
  private static final Duration WITH_FIREWALL = Duration.ofMillis(300);

  private FirewallCheck() {}

  static FirewallResults of(List<Firewall> firewalls, List<FirewallProbe> planned)
      throws IOException, InterruptedException {
    try (ProbeHost host = ProbeHost.of(planned)) {
      List<FirewallProbe> masqueraded =
          planned.stream().filter(probe -> probe.way() == Way.MASQUERADED).toList();
      List<FirewallProbe> probes = new ArrayList<>(planned);
      probes.removeAll(masqueraded);
      probes.retainAll(working(host, probes));
      List<Firewall> loaded = new ArrayList<>();
      List<String> unchecked = new ArrayList<>();
      for (Firewall firewall : firewalls) {
        String errors =
            firewall.asksAProgram() ? "it leaves packets to a program" : host.load(firewall);
        if (errors.isEmpty()) {
          loaded.add(firewall);
        } else {
          host.unload(firewall);
          unchecked.add(
              firewall.name() + " was not checked: " + errors.lines().findFirst().orElse(""));
        }
      }
      Set<FirewallProbe> passed = host.passing(probes, WITH_FIREWALL);
      List<FirewallProbe> blocked = FirewallProbePlan.blocked(probes, passed);
      List<String> restricted =
          probes.stream()
              .filter(probe -> !passed.contains(probe) && !blocked.contains(probe))
              .filter(probe -> FirewallProbePlan.isStranger(probe.from()))
              .map(FirewallProbe::port)
              .distinct()
              .toList();
      Map<Firewall, List<FirewallProbe>> stoppers = stoppers(host, loaded, blocked);
      Set<FirewallProbe> helped = new HashSet<>();
      if (!blocked.isEmpty()) {
        for (Map.Entry<Firewall, List<FirewallProbe>> each : stoppers.entrySet()) {
          host.change(FirewallCommands.direct(each.getKey(), each.getValue()));
        }
        helped.addAll(host.passing(blocked, WITH_FIREWALL));
      }
      // Masquerading can be tested only if outbound packets pass, and only with all firewalls
      // loaded, because an unchecked one may be what masquerades.
      List<FirewallProbe> bare = new ArrayList<>();
      if (unchecked.isEmpty()
          && blocked.stream()
              .filter(probe -> probe.way() == Way.OUTBOUND)
              .allMatch(helped::contains)) {
        bare.addAll(masqueraded);
        bare.removeAll(host.passing(masqueraded, WITH_FIREWALL));
      }
      return new FirewallResults(loaded, blocked, stoppers, helped, bare, unchecked, restricted);
    }
  }

  /** Returns the probes that pass without any firewall; the others would prove nothing. */
  static Set<FirewallProbe> working(ProbeHost host, List<FirewallProbe> probes) throws IOException {
    Set<FirewallProbe> passed = new HashSet<>(host.passing(probes, WITH_FIREWALL));
    List<FirewallProbe> late = probes.stream().filter(probe -> !passed.contains(probe)).toList();
    if (!late.isEmpty()) {
      passed.addAll(host.passing(late, WITHOUT_FIREWALL));
      passed.addAll(host.passing(late, WITH_FIREWALL));
    }
    return passed;
  }

  /** Returns the probes that each firewall blocks alone. All are loaded before and afterwards. */
  private static Map<Firewall, List<FirewallProbe>> stoppers(
      ProbeHost host, List<Firewall> loaded, List<FirewallProbe> blocked)
      throws IOException, InterruptedException {
    Map<Firewall, List<FirewallProbe>> stoppers = new LinkedHashMap<>();
    if (blocked.isEmpty()) {
      return stoppers;
    }
    List<Firewall> suspects = loaded.stream().filter(Firewall::stopsAny).toList();
    for (Firewall firewall : suspects) {
      host.unload(firewall);
    }
    for (Firewall firewall : suspects) {
      host.load(firewall);
      Set<FirewallProbe> passed = host.passing(blocked, WITH_FIREWALL);
      stoppers.put(firewall, blocked.stream().filter(probe -> !passed.contains(probe)).toList());
      host.unload(firewall);
    }
    for (Firewall firewall : suspects) {
      host.load(firewall);
    }
    return stoppers;
  }
}
