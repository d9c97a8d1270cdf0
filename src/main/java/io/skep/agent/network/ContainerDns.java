package io.skep.agent.network;

import io.skep.agent.engine.NetworkedContainer;
import io.skep.agent.network.datapath.NodeLayout;
import io.skep.agent.network.dns.InnerResolvers;
import io.skep.agent.network.dns.NameServer;
import io.skep.agent.network.dns.NameServer.DnsData;
import io.skep.agent.network.dns.NameTable;
import io.skep.agent.network.standin.NameRecords;
import io.skep.agent.network.standin.StandIn;
import io.skep.agent.network.state.Endpoints;
import io.skep.protocol.OverlayNetwork;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Runs DNS for this node's containers while the node has overlay networks. Also saves the records
 * for the {@link StandIn}, a process that answers while the Skep daemon is down. Not thread-safe.
 */
final class ContainerDns implements Closeable {
  // How long a query from an unknown address waits for an update that knows the address.
  private static final Duration UNKNOWN_CLIENT_TIMEOUT = Duration.ofSeconds(3);

  private final StandIn standIn;
  private final InnerResolvers resolvers = new InnerResolvers();
  private @Nullable NameServer server;

  ContainerDns(StandIn standIn) {
    this.standIn = standIn;
  }

  /** Starts a resolver in each new container; returns the nftables DNS redirects, by PID. */
  Map<Long, List<String>> prepare(
      Endpoints endpoints, NodeLayout layout, List<NetworkedContainer> containers) {
    List<String> ids = layout.networks().stream().map(OverlayNetwork::id).toList();
    return resolvers.open(new NameTable(endpoints, ids), containers, layout.hostNameServers());
  }

  /** Replaces the records, and starts or stops the name server; fails if it cannot bind. */
  void update(Endpoints endpoints, NodeLayout layout, List<NetworkedContainer> containers)
      throws IOException {
    List<OverlayNetwork> networks = layout.networks();
    Set<String> addresses = layout.hostNameServers();
    DnsData dnsData = DnsData.of(endpoints, networks, containers);
    resolvers.update(dnsData.names(), containers);
    if (networks.isEmpty() && resolvers.isEmpty()) {
      if (server != null) {
        standIn.deleteRecords();
        close();
      }
      return;
    }
    NameServer running = server == null ? new NameServer(UNKNOWN_CLIENT_TIMEOUT) : server;
    server = running;
    running.update(dnsData);
    running.listenAtGateways(layout.gateways().pid()); // in the overlay gateways' namespace
    running.listen(addresses);
    standIn.saveRecords(() -> NameRecords.of(endpoints.state(), networks, containers, addresses));
  }

  @Override
  public void close() throws IOException {
    resolvers.close();
    if (server != null) {
      server.close();
      server = null;
    }
  }
}
