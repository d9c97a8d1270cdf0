package io.skep.agent.network.probe;

import io.skep.agent.engine.NetworkedContainer;
import io.skep.agent.engine.OverlayNames;
import io.skep.agent.network.datapath.Shell;
import io.skep.agent.network.datapath.Sysctl;
import io.skep.agent.network.probe.FirewallProbe.TrafficKind;
import io.skep.agent.network.state.LocalContainers;
import io.skep.agent.network.state.NetworkState;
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
 * occupied ports and networks that Skep 0.2.0 created. A probe is a test packet. Thread-safe.
 */
final class HostDiagnosis {
  /** Longer than the node needs to retry a reconciliation, or to add its rules for a new bridge. */
  private static final Duration RECHECK_DELAY = Duration.ofMillis(1500);

  private final ReentrantLock lock = new ReentrantLock(true);
  private final NodeId self;
  private final LocalContainers containers;
  private final Supplier<String> reconcileError;
  private final Supplier<NetworkState> state;
  private final Supplier<List<String>> occupiedPorts;

  private record FirewallInput(
      HostDevices devices, List<Firewall> firewalls, List<FirewallProbe> probes) {}

  /** {@code reconcileError} supplies why the network setup last failed; empty if it did not. */
  HostDiagnosis(
      NodeId self,
      LocalContainers containers,
      Supplier<String> reconcileError,
      Supplier<NetworkState> state,
      Supplier<List<String>> occupiedPorts) {
    this.self = self;
    this.containers = containers;
    this.reconcileError = reconcileError;
    this.state = state;
    this.occupiedPorts = occupiedPorts;
  }

  /** Inspects the host. Rechecks after a delay if it finds problems, as they may be transient. */
  HostReport report(ReadHost request) throws IOException, InterruptedException {
    lock.lockInterruptibly();
    try {
      FirewallInput input = readInput(request);
      FirewallResults results = probe(input);
      String failure = reconcileError.get();
      if (!failure.isEmpty()
          || !results.blocked().isEmpty()
          || !results.unmasqueraded().isEmpty()
          || !results.unchecked().isEmpty()) {
        Thread.sleep(RECHECK_DELAY);
        failure = reconcileError.get();
        FirewallInput reread = readInput(request);
        if (!reread.firewalls().equals(input.firewalls())
            || !reread.probes().equals(input.probes())) {
          input = reread;
          results = probe(reread);
        }
      }
      FirewallCommands commands = new FirewallCommands(input.devices());
      List<Blocked> blocked = new ArrayList<>(forwardingProblems(input));
      List<String> unchecked = new ArrayList<>(results.unchecked());
      PolicyRoutes routes = PolicyRoutes.check(blocked.isEmpty() ? input.probes() : List.of());
      for (String diverted : routes.problems()) {
        if (routes.certain()) { // false if the route depends on firewall marks
          blocked.add(new Blocked(diverted, ""));
        } else {
          unchecked.add(diverted + ", unless a firewall marks them");
        }
      }
      blocked.addAll(results.findings(commands));
      return new HostReport(
          failure,
          occupiedPorts.get(),
          blocked,
          results.closedPorts(commands),
          unchecked,
          oldNetworks(input.devices(), state.get().networks().values(), containers.cached()),
          results.restrictedPorts());
    } finally {
      lock.unlock();
    }
  }

  private FirewallInput readInput(ReadHost request) throws IOException, InterruptedException {
    NetworkState current = state.get();
    // In a swarm without networks, managers send a node no state, not even its own entry.
    Peer selfPeer =
        current
            .node(self.value())
            .orElse(new Peer(self.value(), "", request.address(), 0, false, ""));
    HostDevices devices = HostDevices.read();
    List<Firewall> firewalls = Firewall.parse(Shell.run(Firewall.DUMP_SCRIPT).text());
    return new FirewallInput(
        devices,
        firewalls,
        // The "unheard" are the other nodes whose probes have not arrived here.
        FirewallProbePlan.of(devices, current, selfPeer, request.unheard(), firewalls));
  }

  /** Checks each device's own forwarding sysctl: {@code ip_forward} sets them only on a change. */
  private static List<Blocked> forwardingProblems(FirewallInput input) {
    return input.probes().stream()
        .filter(
            probe ->
                probe.kind() == TrafficKind.MESH_FROM_CLIENT
                    || probe.kind() == TrafficKind.OUTBOUND)
        .map(
            probe ->
                probe.kind() == TrafficKind.MESH_FROM_CLIENT
                    ? probe.from().device()
                    : probe.to().device())
        .distinct()
        .filter(device -> new Sysctl(Sysctl.ipv4File(device, "forwarding"), "1").differs())
        .map(
            device ->
                new Blocked(
                    "forwarding is off on "
                        + device
                        + ", so nothing passes from there to containers",
                    "sysctl -w "
                        + AllowRule.shellQuoted("net/ipv4/conf/" + device + "/forwarding=1")))
        .toList();
  }

  private static FirewallResults probe(FirewallInput input) throws InterruptedException {
    try {
      return input.probes().isEmpty()
          ? FirewallResults.none(List.of())
          : FirewallCheck.run(input.firewalls(), input.probes());
    } catch (IOException e) {
      return FirewallResults.none(List.of("its firewalls were not checked: " + e.getMessage()));
    }
  }

  /** Returns the networks whose bridge has an IPv4 address on the host, as in Skep 0.2.0. */
  static List<OldNetwork> oldNetworks(
      HostDevices devices, Collection<OverlayNetwork> networks, List<NetworkedContainer> running) {
    return networks.stream()
        .filter(
            network ->
                devices
                    .named(OverlayNames.bridgeDevice(network.vxlan()))
                    .flatMap(bridge -> bridge.firstAddress(false)) // false: IPv4
                    .isPresent())
        .sorted(Comparator.comparing(OverlayNetwork::name))
        .map(
            network ->
                new OldNetwork(
                    network.name(),
                    containerNames(running, network, false),
                    containerNames(running, network, true)))
        .toList();
  }

  private static List<String> containerNames(
      List<NetworkedContainer> running, OverlayNetwork network, boolean standalone) {
    return running.stream()
        .filter(
            each ->
                each.addresses().containsKey(network.id()) && each.task().isEmpty() == standalone)
        .map(each -> standalone ? each.name() : each.name().replace("." + each.task(), ""))
        .sorted()
        .toList();
  }
}
