package io.skep.agent.network.state;

import io.skep.model.spec.DualStack;
import io.skep.model.spec.NetworkSpec.IpamPool;
import io.skep.protocol.NetworkUpdate.TaskEndpoint;
import io.skep.protocol.OverlayNetwork;
import io.skep.protocol.ServingTasks;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The tasks of each service that accept connections, in an order that all nodes agree on. */
public final class Endpoints {
  private final NetworkState state;
  private final Map<String, List<TaskEndpoint>> ready = new HashMap<>();
  private final Map<String, List<IpamPool>> dualStackPools = new HashMap<>();

  public Endpoints(NetworkState state) {
    this.state = state;
    for (OverlayNetwork network : state.networks().values()) {
      if (!network.pools().stream().allMatch(IpamPool::hasIpv4Subnet)) {
        dualStackPools.put(network.id(), network.pools());
      }
    }
    for (TaskEndpoint task : state.tasks().values()) {
      ready.computeIfAbsent(task.service(), key -> new ArrayList<>()).add(task);
    }
    ready.values().forEach(tasks -> tasks.sort(Comparator.comparing(TaskEndpoint::id)));
    ready.replaceAll((service, tasks) -> ServingTasks.select(tasks, state::node));
  }

  public NetworkState state() {
    return state;
  }

  public List<TaskEndpoint> readyTasks(String service) {
    return ready.getOrDefault(service, List.of());
  }

  /** The IPv4 addresses of the service's ready tasks in a network. */
  public List<String> readyAddresses(String service, String network) {
    List<String> addresses = new ArrayList<>();
    for (TaskEndpoint task : readyTasks(service)) {
      String address = task.addresses().get(network);
      if (address != null) {
        addresses.add(address);
      }
    }
    return addresses;
  }

  /** The IPv6 address that is paired with an IPv4 address; empty if the network has no IPv6. */
  public String ipv6(String network, String address) {
    List<IpamPool> pools = dualStackPools.get(network);
    return pools == null ? "" : DualStack.ipv6(pools, address);
  }
}
