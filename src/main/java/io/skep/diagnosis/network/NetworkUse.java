package io.skep.diagnosis.network;

import io.skep.audit.history.DisplayNames;
import io.skep.entity.network.Network;
import io.skep.entity.node.Node;
import io.skep.entity.task.Task;
import io.skep.model.NetworkId;
import io.skep.model.address.AllocatedAddress;
import io.skep.model.address.ContainerEndpoint;
import io.skep.model.spec.Ipv4Block;
import io.skep.model.spec.node.NodeDescription;
import io.skep.state.Endpoints;
import io.skep.state.NetworkAddresses;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Explains why a task is or is not in a network, and who uses a network's addresses. */
public record NetworkUse(SwarmView view) {
  /** A task's membership in a network; {@code reason} says why it has not joined, or is null. */
  public record Membership(String network, @Nullable String address, @Nullable String reason) {}

  /** An address, and the service, task or container ({@code user}) that has it. */
  public record Holder(String address, String user) {}

  public List<Membership> memberships(Task task) {
    return view
        .service(task.serviceId())
        .map(service -> Endpoints.taskNetworks(task.spec(), service.value().spec(), view.shared()))
        .stream()
        .flatMap(List::stream)
        .map(
            network -> {
              String address = addressesIn(network, task.heldAddresses()).findFirst().orElse(null);
              return new Membership(
                  name(network),
                  address,
                  whyNotJoined(task, network, address != null).orElse(null));
            })
        .toList();
  }

  private String name(NetworkId id) {
    Versioned<Network> network = view.shared().networks().get(id);
    return network == null ? id.value() : network.value().name();
  }

  private Optional<String> whyNotJoined(Task task, NetworkId network, boolean hasAddress) {
    Optional<String> nodeProblem =
        Optional.ofNullable(task.nodeId())
            .flatMap(view::node)
            .map(Versioned::value)
            .map(Node::description)
            .flatMap(NodeDescription::networksMissingReason);
    if (nodeProblem.isPresent()) {
      return nodeProblem;
    }
    NetworkAddresses addresses = view.shared().addresses().of(network).orElse(null);
    if (hasAddress || addresses == null || task.state().isTerminal()) {
      return Optional.empty();
    }
    return Optional.of(
        addresses.subnets().stream().anyMatch(subnet -> subnet.freeCount() > 0)
            ? "gets its address when it is assigned to a node"
            : "no address left in " + name(network));
  }

  /** Returns who has each of a network's addresses, sorted by address. */
  public List<Holder> holders(NetworkId id, Network network) {
    DisplayNames names = new DisplayNames(view);
    SortedMap<Long, Holder> all = new TreeMap<>();
    view.shared()
        .addresses()
        .services()
        .forEach(
            (service, addresses) ->
                addressesIn(id, addresses.virtualIps())
                    .forEach(ip -> add(all, ip, "service " + names.service(service))));
    view.tasks()
        .forEach(
            (task, entry) ->
                addressesIn(id, entry.value().heldAddresses())
                    .forEach(ip -> add(all, ip, names.task(task, entry.value()))));
    for (ContainerEndpoint container : network.containers().values()) {
      if (container.address() != null) {
        add(
            all,
            container.ip(),
            "container " + container.name() + " on " + names.node(container.node()));
      }
    }
    return List.copyOf(all.values());
  }

  private static Stream<String> addressesIn(
      NetworkId network, Collection<AllocatedAddress> addresses) {
    return addresses.stream()
        .filter(each -> each.network().equals(network) && each.address() != null)
        .map(AllocatedAddress::ip);
  }

  private static void add(SortedMap<Long, Holder> all, String address, String user) {
    all.put(Ipv4Block.address(address).orElse(Long.MAX_VALUE), new Holder(address, user));
  }
}
