package io.skep.agent.network.probe;

import io.skep.agent.network.probe.HostDevices.Device;
import io.skep.agent.network.state.NetworkState;
import io.skep.model.spec.NetworkSpec.IpamPool;
import io.skep.model.spec.PortConfig;
import io.skep.protocol.AgentQuestion.Sender;
import io.skep.protocol.NetworkUpdate;
import io.skep.protocol.NetworkUpdate.Peer;
import io.skep.protocol.NetworkUpdate.ServiceEndpoint;
import io.skep.protocol.OverlayNetwork;
import java.util.List;
import java.util.Map;

/** One of two nodes, with an overlay network, the tunnel, and two published ports. */
final class ProbedNode {
  static final Peer SELF = new Peer("n1", "one", "10.9.0.1", 1, false, "");
  static final Peer OTHER = new Peer("n2", "two", "10.9.0.2", 2, false, "");
  static final OverlayNetwork BACK =
      new OverlayNetwork(
          "b",
          "back",
          4097,
          List.of(new IpamPool("10.0.1.0/24", null, "10.0.1.1", null)),
          false,
          false,
          Map.of());
  static final HostDevices DEVICES =
      new HostDevices(
          List.of(
              new Device("eth0", true, List.of("10.9.0.1/24", "fd00:9::1/64")),
              new Device("docker_gwbridge", true, List.of("172.18.0.1/16")),
              new Device("skepmesh", false, List.of("172.19.0.1/16")),
              new Device("ov4097", true, List.of()),
              new Device("vxm", true, List.of("169.254.64.1/18")),
              new Device("skepwg", true, List.of("169.254.128.1/18"))),
          "eth0");

  private ProbedNode() {}

  static NetworkState state() {
    List<PortConfig> ports =
        List.of(
            new PortConfig(null, "tcp", 80, 8080, "ingress"),
            new PortConfig(null, "udp", 53, 5353, "ingress"));
    ServiceEndpoint web = new ServiceEndpoint("s", "web", Map.of(), Map.of(), ports, false);
    return NetworkState.NONE.with(
        new NetworkUpdate(
            1,
            true,
            false,
            4789,
            List.of(SELF, OTHER),
            List.of(BACK),
            List.of(web),
            List.of(),
            List.of()));
  }

  static List<FirewallProbe> probes(List<Firewall> firewalls, Sender... unheard) {
    return FirewallProbePlan.of(DEVICES, state(), SELF, List.of(unheard), firewalls);
  }
}
