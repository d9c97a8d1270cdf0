package io.skep.agent.network.state;

import io.skep.agent.engine.PacketSizes;
import io.skep.protocol.NetworkUpdate;
import io.skep.protocol.NetworkUpdate.Peer;
import io.skep.protocol.NetworkUpdate.ServiceEndpoint;
import io.skep.protocol.NetworkUpdate.TaskEndpoint;
import io.skep.protocol.OverlayNetwork;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/**
 * The swarm's network state as the managers have sent it. Immutable; all maps are by ID. {@code
 * version} is the log index of the last event that it includes, {@code port} the VXLAN UDP port.
 */
public record NetworkState(
    long version,
    int port,
    PMap<String, Peer> nodes,
    PMap<String, OverlayNetwork> networks,
    PMap<String, ServiceEndpoint> services,
    PMap<String, TaskEndpoint> tasks) {
  private static final Pattern SHORT_ID = Pattern.compile("[0-9a-f]{12}");

  public static final NetworkState NONE =
      new NetworkState(
          0,
          0,
          HashTreePMap.empty(),
          HashTreePMap.empty(),
          HashTreePMap.empty(),
          HashTreePMap.empty());

  public NetworkState with(NetworkUpdate update) {
    NetworkState before = update.complete() ? NONE : this; // complete: not a delta
    return new NetworkState(
        update.version(),
        update.port(),
        applyUpdate(before.nodes, update.nodes(), Peer::id, update),
        applyUpdate(before.networks, update.networks(), OverlayNetwork::id, update),
        applyUpdate(before.services, update.services(), ServiceEndpoint::id, update),
        applyUpdate(before.tasks, update.tasks(), TaskEndpoint::id, update));
  }

  private static <T> PMap<String, T> applyUpdate(
      PMap<String, T> before, List<T> updated, Function<T, String> id, NetworkUpdate update) {
    PMap<String, T> after = before.minusAll(update.removed());
    for (T each : updated) {
      after = after.plus(id.apply(each), each);
    }
    return after;
  }

  /** Returns the state without the nodes that have no address of the given node's IP version. */
  public NetworkState reachableFrom(Peer node) {
    boolean ipv6 = node.address().contains(":");
    List<String> unreachable =
        nodes.values().stream()
            .filter(peer -> peer.address().isEmpty() || peer.address().contains(":") != ipv6)
            .map(Peer::id)
            .toList();
    return unreachable.isEmpty()
        ? this
        : new NetworkState(version, port, nodes.minusAll(unreachable), networks, services, tasks);
  }

  /** Whether a task or other container has this address in a network. */
  public boolean hasAddress(String network, String address) {
    return tasks.values().stream().anyMatch(task -> address.equals(task.addresses().get(network)));
  }

  /** Whether the service of a task publishes ports in the routing mesh. */
  public boolean publishesPorts(String task) {
    TaskEndpoint known = tasks.get(task);
    ServiceEndpoint service = known == null ? null : services.get(known.service());
    return service != null && !service.ports().isEmpty();
  }

  public PacketSizes packetSizes() {
    return PacketSizes.of(nodes.values());
  }

  public Optional<Peer> node(String id) {
    return Optional.ofNullable(nodes.get(id));
  }

  /** Whether a task is ready, and its node is responding and not down. */
  public boolean isReady(TaskEndpoint task) {
    return task.ready()
        && node(task.node()).filter(node -> !node.down() && !node.silent()).isPresent();
  }

  /** The host names that users have chosen for a node's tasks, without the generated ones. */
  public List<String> hostnamesOn(String node) {
    return tasks.values().stream()
        // a standalone container has no service
        .filter(task -> task.node().equals(node) && !task.service().isEmpty())
        .flatMap(task -> task.aliases().stream())
        .filter(alias -> !SHORT_ID.matcher(alias).matches())
        .toList();
  }
}
