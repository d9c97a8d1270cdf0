package io.skep.agent.network;

import io.skep.agent.engine.NetworkedContainer;
import io.skep.agent.engine.OverlayNames;
import io.skep.agent.network.FirewallProbe.Way;
import io.skep.model.NodeId;
import io.skep.protocol.AgentQuestion.ReadHost;
import io.skep.protocol.HostReport;
import io.skep.protocol.HostReport.Blocked;
import io.skep.protocol.HostReport.OldNetwork;
import io.skep.protocol.NetworkUpdate.Peer;
import io.skep.protocol.OverlayNetwork;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/**
 * Diagnoses what on this host blocks the swarm's networks: firewalls, sysctls, routing rules,
 * occupied ports and networks that release 0.2.0 created. Thread-safe.
 */
final class HostReading {
  /** Longer than the node needs to retry a reconciliation, or to add its rules for a new bridge. */
  private static final Duration SECOND_LOOK = Duration.ofMillis(1500);

  private final ReentrantLock turn = new ReentrantLock(true);
  private final NodeId self;
  private final LocalContainers containers;
  private final Supplier<String> problem;
  private final Supplier<NetworkState> state;
  private final Supplier<List<String>> heldPorts;

  /** The input of a firewall check. Equal inputs have equal results. */
  private record Subject(
      HostDevices devices, List<Firewall> firewalls, List<FirewallProbe> probes) {}

  /** See {@link FaultFinder#watch} for the suppliers. */
  HostReading(
      NodeId self,
      LocalContainers containers,
      Supplier<String> problem,
      Supplier<NetworkState> state,
      Supplier<List<String>> heldPorts) {
    this.self = self;
    this.containers = containers;
    this.problem = problem;
    this.state = state;
    this.heldPorts = heldPorts;
  }

  /** Inspects the host. Rechecks after a delay if it finds problems, as they may be transient. */
  HostReport report(ReadHost question) throws IOException, InterruptedException {
    turn.lockInterruptibly();
    try {
      Subject subject = subject(question);
      FirewallResults results = probe(subject);
      String why = problem.get();
      if (!why.isEmpty()
          || !results.blocked().isEmpty()
          || !results.bare().isEmpty()
          || !results.unchecked().isEmpty()) {
        Thread.sleep(SECOND_LOOK);
        why = problem.get();
        Subject later = subject(question);
        if (!later.firewalls().equals(subject.firewalls())
            || !later.probes().equals(subject.probes())) {
          subject = later;
          results = probe(later);
        }
      }
      FirewallCommands commands = new FirewallCommands(subject.devices());
      List<Blocked> blocked = new ArrayList<>(notForwarding(subject));
      List<String> unchecked = new ArrayList<>(results.unchecked());
      PolicyRoutes routes = PolicyRoutes.of(blocked.isEmpty() ? subject.probes() : List.of());
      for (String diverted : routes.problems()) {
        if (routes.certain()) {
          blocked.add(new Blocked(diverted, ""));
        } else {
          unchecked.add(diverted + ", unless a firewall marks them");
        }
      }
      blocked.addAll(results.findings(commands));
      return new HostReport(
          why,
          heldPorts.get(),
          blocked,
          results.closedPorts(commands),
          unchecked,
          oldNetworks(subject.devices(), state.get().networks().values(), containers.last()),
          results.restricted());
    } finally {
      turn.unlock();
    }
  }

  private Subject subject(ReadHost question) throws IOException, InterruptedException {
    NetworkState now = state.get();
    // In a swarm without networks, managers send a node no state, not even its own entry.
    Peer own =
        now.node(self.value()).orElse(new Peer(self.value(), "", question.address(), 0, false, ""));
    HostDevices devices = HostDevices.read();
    List<Firewall> firewalls = Firewall.parse(Shell.run(Firewall.SCRIPT).text());
    return new Subject(
        devices, firewalls, FirewallProbePlan.of(devices, now, own, question.unheard(), firewalls));
  }

  /** Each device has its own forwarding sysctl, which {@code ip_forward} sets only on a change. */
  private static List<Blocked> notForwarding(Subject subject) {
    return subject.probes().stream()
        .filter(probe -> probe.way() == Way.MESH || probe.way() == Way.OUTBOUND)
        .map(probe -> probe.way() == Way.MESH ? probe.from().device() : probe.to().device())
        .distinct()
        .filter(
            device -> new KernelSetting(KernelSetting.ipv4(device, "forwarding"), "1").differs())
        .map(
            device ->
                new Blocked(
                    "forwarding is off on "
                        + device
                        + ", so nothing passes from there to containers",
                    "sysctl -w "
                        + FirewallOpening.quoted("net/ipv4/conf/" + device + "/forwarding=1")))
        .toList();
  }

  private static FirewallResults probe(Subject subject) throws InterruptedException {
    try {
      return subject.probes().isEmpty()
          ? FirewallResults.none(List.of())
          : FirewallCheck.of(subject.firewalls(), subject.probes());
    } catch (IOException e) {
      return FirewallResults.none(List.of("its firewalls were not checked: " + e.getMessage()));
    }
  }

  /** Returns the networks whose bridge has an IPv4 address on the host, as in release 0.2.0. */
  static List<OldNetwork> oldNetworks(
      HostDevices devices, Collection<OverlayNetwork> networks, List<NetworkedContainer> running) {
    return networks.stream()
        .filter(
            network ->
                devices
                    .named(OverlayNames.bridge(network.vxlan()))
                    .flatMap(bridge -> bridge.address(false))
                    .isPresent())
        .sorted(Comparator.comparing(OverlayNetwork::name))
        .map(
            network ->
                new OldNetwork(
                    network.name(), names(running, network, false), names(running, network, true)))
        .toList();
  }

  private static List<String> names(
      List<NetworkedContainer> running, OverlayNetwork network, boolean plain) {
    return running.stream()
        .filter(
            each -> each.addresses().containsKey(network.id()) && each.task().isEmpty() == plain)
        .map(each -> plain ? each.name() : each.name().replace("." + each.task(), ""))
        .sorted()
        .toList();
  }
}
