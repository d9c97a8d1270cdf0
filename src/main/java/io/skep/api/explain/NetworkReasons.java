package io.skep.api.explain;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.api.network.NetworkRoutes;
import io.skep.audit.history.DisplayNames;
import io.skep.entity.network.Network;
import io.skep.entity.node.Node;
import io.skep.entity.task.Task;
import io.skep.model.NetworkId;
import io.skep.model.NodeId;
import io.skep.model.address.AllocatedAddress;
import io.skep.model.address.ContainerEndpoint;
import io.skep.model.spec.Ipv4Block;
import io.skep.model.spec.node.NodeDescription;
import io.skep.state.Endpoints;
import io.skep.state.NetworkAddresses;
import io.skep.state.Subnet;
import io.skep.state.SubnetOverlap;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Says why something is or is not in a network, and who uses its addresses. */
record NetworkReasons(SwarmView view) {
  /** The networks of a task, each with its address there, or the reason why it has none. */
  ArrayNode ofTask(Task task) {
    ArrayNode all = JsonNodeFactory.instance.arrayNode();
    view
        .service(task.serviceId())
        .map(service -> Endpoints.taskNetworks(task.spec(), service.value().spec(), view.shared()))
        .stream()
        .flatMap(List::stream)
        .forEach(
            network -> {
              ObjectNode json = all.addObject().put("network", name(network));
              Optional<String> address =
                  task.heldAddresses().stream()
                      .filter(each -> each.network().equals(network) && each.address() != null)
                      .map(AllocatedAddress::ip)
                      .findFirst();
              address.ifPresent(each -> json.put("address", each));
              whyNot(task, network, address.isPresent()).ifPresent(why -> json.put("reason", why));
            });
    return all;
  }

  private String name(NetworkId id) {
    Versioned<Network> network = view.shared().networks().get(id);
    return network == null ? id.value() : network.value().name();
  }

  /** Why a task does not take part in its network; empty if it does. */
  private Optional<String> whyNot(Task task, NetworkId network, boolean hasAddress) {
    NodeId on = task.nodeId();
    Optional<String> missing =
        Optional.ofNullable(on)
            .flatMap(view::node)
            .map(Versioned::value)
            .map(Node::description)
            .flatMap(NodeDescription::apart);
    if (missing.isPresent()) {
      return missing;
    }
    NetworkAddresses addresses = view.shared().addresses().of(network).orElse(null);
    if (hasAddress || addresses == null || task.state().isTerminal()) {
      return Optional.empty();
    }
    return Optional.of(
        free(addresses) > 0
            ? "gets its address when it is assigned to a node"
            : "no address left in " + name(network));
  }

  private static long free(NetworkAddresses addresses) {
    return addresses.subnets().stream().mapToLong(Subnet::free).sum();
  }

  /** The subnets of a network with the number of free addresses, and who has the others. */
  ObjectNode ofNetwork(String asked) {
    var found = NetworkRoutes.find(view, asked);
    NetworkId id = found.id();
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    json.put("id", id.value()).put("name", found.value().name());
    ArrayNode subnets = json.putArray("subnets");
    view.shared()
        .addresses()
        .of(id)
        .ifPresent(
            addresses ->
                addresses
                    .subnets()
                    .forEach(
                        subnet ->
                            subnets
                                .addObject()
                                .put("subnet", subnet.pool().subnet())
                                .put("gateway", subnet.pool().gateway())
                                .put("free", subnet.free())));
    ArrayNode warnings = json.putArray("warnings");
    SubnetOverlap.of(view, id).forEach(overlap -> warnings.add(overlap.warning()));
    ArrayNode users = json.putArray("users");
    users(id, found.value().containers().values())
        .forEach((number, user) -> users.addObject().setAll(user));
    return json;
  }

  /** Who has the addresses of a network, in their order. */
  private SortedMap<Long, ObjectNode> users(
      NetworkId network, Collection<ContainerEndpoint> containers) {
    DisplayNames names = new DisplayNames(view);
    SortedMap<Long, ObjectNode> users = new TreeMap<>();
    view.shared()
        .addresses()
        .services()
        .forEach(
            (service, addresses) ->
                add(users, network, addresses.virtualIps(), "service " + names.service(service)));
    view.tasks()
        .forEach(
            (task, entry) ->
                add(
                    users,
                    network,
                    entry.value().heldAddresses(),
                    names.task(task, entry.value())));
    for (ContainerEndpoint container : containers) {
      if (container.address() != null) {
        add(
            users,
            container.ip(),
            "container " + container.name() + " on " + names.node(container.node()));
      }
    }
    return users;
  }

  private static void add(
      SortedMap<Long, ObjectNode> users,
      NetworkId network,
      Collection<AllocatedAddress> addresses,
      String user) {
    for (AllocatedAddress each : addresses) {
      if (each.network().equals(network) && each.address() != null) {
        add(users, each.ip(), user);
      }
    }
  }

  private static void add(SortedMap<Long, ObjectNode> users, String address, String user) {
    long place = Ipv4Block.address(address).orElse(Long.MAX_VALUE);
    users.put(
        place, JsonNodeFactory.instance.objectNode().put("address", address).put("user", user));
  }
}
