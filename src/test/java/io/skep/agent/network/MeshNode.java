package io.skep.agent.network;

import io.skep.agent.engine.NetworkedContainer;
import io.skep.agent.network.datapath.BareHost;
import io.skep.agent.network.datapath.DesiredNetworks;
import io.skep.agent.network.datapath.Gateways;
import io.skep.agent.network.datapath.KernelReconciler;
import io.skep.agent.network.datapath.NodeLayout;
import io.skep.agent.network.datapath.RoutingMesh;
import io.skep.agent.network.datapath.RulesSnapshot.TableRef;
import io.skep.agent.network.datapath.Tunnel;
import io.skep.agent.network.datapath.TunnelKeys;
import io.skep.agent.network.state.Endpoints;
import io.skep.agent.network.state.NetworkState;
import io.skep.protocol.NetworkUpdate.Peer;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The routing mesh of one node, in a namespace whose firewall is like that of an engine. */
public final class MeshNode implements AutoCloseable {
  public final BareHost host = new BareHost();
  final PublishedPorts ports = new PublishedPorts();
  final Map<String, NetworkedContainer> containers = new HashMap<>();

  private final String id;
  private KernelReconciler settings = new KernelReconciler();
  private @Nullable DesiredNetworks before;

  public MeshNode(String id) throws Exception {
    this.id = id;
    host.run(
        """
        ip link add docker_gwbridge up type bridge
        ip addr add 172.18.0.1/16 dev docker_gwbridge
        echo 1 > /proc/sys/net/ipv4/conf/all/rp_filter
        for tool in iptables ip6tables; do
          $tool -N DOCKER-USER; $tool -A FORWARD -j DOCKER-USER; $tool -P FORWARD DROP
        done
        """);
  }

  /** Brings the kernel in line with a swarm, and returns the differences that there were. */
  public List<String> align(NetworkState state) throws Exception {
    return host.call(
        () -> {
          ports.reserve(RoutingMesh.publishedPorts(state));
          Peer self = state.nodes().get(id);
          RoutingMesh mesh = new RoutingMesh(new Endpoints(state), self, containers, ports::owns);
          return write(
              new DesiredNetworks(
                  Tunnel.NONE,
                  List.of(mesh.device(self.address())),
                  Map.of(new TableRef(0, RoutingMesh.TABLE), mesh.table(NodeLayout.NONE, 4789)),
                  Map.of(),
                  true,
                  Set.of(),
                  Gateways.NONE,
                  Set.of(),
                  Map.of()));
        });
  }

  private List<String> write(DesiredNetworks wanted) throws Exception {
    List<String> differences =
        settings.reconcile(wanted, before, new TunnelKeys("", "", "none"), 4789, true);
    before = wanted;
    return differences;
  }

  /** Forgets what was written, as a new daemon does not know it. */
  void restart() {
    settings = new KernelReconciler();
    before = null;
  }

  public void leave() throws Exception {
    ports.close();
    host.call(() -> write(DesiredNetworks.NONE));
  }

  @Override
  public void close() throws IOException {
    ports.close();
    host.close();
  }
}
