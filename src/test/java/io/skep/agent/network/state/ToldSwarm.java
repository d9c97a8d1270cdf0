package io.skep.agent.network.state;

import io.skep.agent.network.dns.NameTable;
import io.skep.model.spec.NetworkSpec.IpamPool;
import io.skep.model.spec.PortConfig;
import io.skep.protocol.NetworkUpdate;
import io.skep.protocol.NetworkUpdate.Peer;
import io.skep.protocol.NetworkUpdate.ServiceEndpoint;
import io.skep.protocol.NetworkUpdate.TaskEndpoint;
import io.skep.protocol.OverlayNetwork;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Builds what managers tell a node. There are the nodes n1 to n3, and the networks back (10.0.1.0),
 * front (10.0.2.0, with IPv6) and admin (10.0.3.0, internal). Names are ids too; a task's id is its
 * address.
 */
public final class ToldSwarm {
  public static final List<String> NETWORKS = List.of("back", "front", "admin");

  private final List<Peer> nodes = new ArrayList<>();
  private final List<ServiceEndpoint> services = new ArrayList<>();
  private final List<TaskEndpoint> tasks = new ArrayList<>();

  public ToldSwarm() {
    heard(1).heard(2).heard(3);
  }

  public ToldSwarm heard(int node) {
    return node(node, false);
  }

  public ToldSwarm silent(int node) {
    return node(node, true);
  }

  private ToldSwarm node(int node, boolean silent) {
    nodes.add(new Peer("n" + node, "n" + node, "192.0.2." + node, node, false, "", silent));
    return this;
  }

  public ToldSwarm service(String name, String vip, String... aliases) {
    String network = networkOf(vip);
    services.add(
        new ServiceEndpoint(
            name, name, Map.of(network, vip), Map.of(network, List.of(aliases)), List.of(), false));
    return this;
  }

  /** Adds a service that has nothing but a port in the routing mesh. */
  public ToldSwarm published(String name, int port) {
    List<PortConfig> ports = List.of(new PortConfig(null, "tcp", port, port, "ingress"));
    services.add(new ServiceEndpoint(name, name, Map.of(), Map.of(), ports, false));
    return this;
  }

  /** Adds a service without a virtual IP to the network back. */
  public ToldSwarm roundRobin(String name) {
    services.add(
        new ServiceEndpoint(name, name, Map.of(), Map.of("back", List.of()), List.of(), false));
    return this;
  }

  /** Adds or replaces a task; its name begins with that of its service, as in {@code db.1}. */
  public ToldSwarm ready(String name, int node, String address, String... aliases) {
    return task(name, node, address, true, aliases);
  }

  public ToldSwarm unready(String name, int node, String address, String... aliases) {
    return task(name, node, address, false, aliases);
  }

  private ToldSwarm task(String name, int node, String address, boolean ready, String... aliases) {
    String service = name.substring(0, Math.max(0, name.indexOf('.')));
    tasks.add(
        new TaskEndpoint(
            address,
            name,
            List.of(aliases),
            service,
            "n" + node,
            Map.of(networkOf(address), address),
            ready));
    return this;
  }

  private static String networkOf(String address) {
    return NETWORKS.get(InetAddress.ofLiteral(address).getAddress()[2] - 1);
  }

  private static OverlayNetwork network(String name, String... subnets) {
    List<IpamPool> pools =
        Stream.of(subnets).map(each -> new IpamPool(each, null, null, null)).toList();
    return new OverlayNetwork(name, name, 4097, pools, name.equals("admin"), false, Map.of());
  }

  public NetworkState state() {
    List<OverlayNetwork> networks =
        List.of(
            network("back", "10.0.1.0/24"),
            network("front", "10.0.2.0/24", "fd02::/64"),
            network("admin", "10.0.3.0/24"));
    return NetworkState.NONE.with(
        new NetworkUpdate(1, true, false, 4789, nodes, networks, services, tasks, List.of()));
  }

  public NameTable names() {
    return new NameTable(new Endpoints(state()), NETWORKS);
  }
}
