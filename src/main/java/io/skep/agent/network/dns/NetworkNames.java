package io.skep.agent.network.dns;

import io.skep.agent.network.state.Endpoints;
import io.skep.agent.network.state.NetworkState;
import io.skep.model.spec.DualStack;
import io.skep.protocol.NetworkUpdate.Peer;
import io.skep.protocol.NetworkUpdate.ServiceEndpoint;
import io.skep.protocol.NetworkUpdate.TaskEndpoint;
import io.skep.protocol.OverlayNetwork;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The immutable DNS names of an overlay network. A shared name resolves to the best rank. */
public final class NetworkNames {
  private static final String TASKS_PREFIX = "tasks.";

  /** How likely an address is to accept connections; the best comes first. */
  enum Rank {
    READY,
    /** Was ready until its node stopped responding. */
    NODE_UNRESPONSIVE,
    /** A task that is starting or stopping, or a service without a ready task. */
    UNREADY
  }

  /** The IPv4 addresses of a name in a network, which may be none. */
  public record Match(OverlayNetwork network, Rank rank, List<String> addresses) {}

  private record RankedAddresses(Rank rank, Set<String> addresses) {}

  private final OverlayNetwork network;
  private final Map<String, RankedAddresses> byName = new HashMap<>();
  private final Map<String, String> byAddress = new HashMap<>();

  NetworkNames(Endpoints endpoints, OverlayNetwork network) {
    this.network = network;
    endpoints.state().services().values().forEach(service -> add(service, endpoints));
    endpoints.state().tasks().values().forEach(task -> add(task, endpoints.state()));
  }

  private void add(ServiceEndpoint service, Endpoints endpoints) {
    List<String> aliases = service.aliases().get(network.id());
    if (aliases == null) {
      return;
    }
    List<String> tasks = endpoints.readyAddresses(service.id(), network.id());
    Rank rank =
        tasks.isEmpty()
            ? Rank.UNREADY
            : rank(endpoints.readyTasks(service.id()).getFirst(), endpoints.state());
    String vip = service.virtualIps().get(network.id());
    for (String name : Stream.concat(Stream.of(service.name()), aliases.stream()).toList()) {
      put(name, rank, vip == null ? tasks : List.of(vip));
      put(TASKS_PREFIX + name, rank, tasks);
    }
    if (vip != null) {
      byAddress.put(vip, service.name());
    }
  }

  private void add(TaskEndpoint task, NetworkState state) {
    String address = task.addresses().get(network.id());
    Peer node = state.nodes().get(task.node());
    boolean stopped = task.service().isEmpty() && !task.ready(); // a stopped standalone container
    if (address == null || stopped || node == null || node.down()) {
      return;
    }
    Rank rank = rank(task, state);
    put(task.name(), rank, List.of(address));
    task.aliases().forEach(alias -> put(alias, rank, List.of(address)));
    byAddress.put(address, task.name());
  }

  private static Rank rank(TaskEndpoint task, NetworkState state) {
    if (!task.ready()) {
      return Rank.UNREADY;
    }
    return state.isReady(task) ? Rank.READY : Rank.NODE_UNRESPONSIVE;
  }

  private void put(String name, Rank rank, List<String> addresses) {
    String key = name.toLowerCase(Locale.ROOT);
    RankedAddresses existing = byName.get(key);
    if (existing == null || rank.compareTo(existing.rank()) < 0) {
      byName.put(key, new RankedAddresses(rank, new TreeSet<>(addresses)));
    } else if (rank == existing.rank()) {
      existing.addresses().addAll(addresses);
    }
  }

  /** Looks up a name, which must be in lower case. */
  Optional<Match> find(String name) {
    return Optional.ofNullable(byName.get(name))
        .map(entry -> new Match(network, entry.rank(), List.copyOf(entry.addresses())));
  }

  /** Looks up a name that is qualified with this network, as in {@code db.back}. */
  Optional<Match> findQualified(String name) {
    String suffix = "." + network.name().toLowerCase(Locale.ROOT);
    return name.endsWith(suffix)
        ? find(name.substring(0, name.length() - suffix.length()))
        : Optional.empty();
  }

  /** Returns {@code NAME.NETWORK} for the container or service at an address. */
  Optional<String> reverseLookup(InetAddress address) {
    return toIpv4(address).map(byAddress::get).map(name -> name + "." + network.name());
  }

  private Optional<String> toIpv4(InetAddress address) {
    if (address instanceof Inet4Address) {
      return Optional.of(address.getHostAddress());
    }
    return byAddress.keySet().stream()
        .filter(
            each -> {
              String ipv6 = DualStack.ipv6(network.pools(), each);
              return !ipv6.isEmpty() && InetAddress.ofLiteral(ipv6).equals(address);
            })
        .findFirst();
  }
}
