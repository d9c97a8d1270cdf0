package io.skep.api.explain;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.api.network.NetworkRoutes;
import io.skep.diagnosis.network.NetworkUse;
import io.skep.entity.task.Task;
import io.skep.model.NetworkId;
import io.skep.state.SubnetOverlap;
import io.skep.state.SwarmView;
import java.util.Optional;

/** Renders as JSON which addresses a task has and who uses the addresses of a network. */
record NetworkUseJson(SwarmView view) {
  /** The networks of a task, each with its address there, or the reason why it has none. */
  ArrayNode ofTask(Task task) {
    ArrayNode networks = JsonNodeFactory.instance.arrayNode();
    for (NetworkUse.Membership membership : new NetworkUse(view).memberships(task)) {
      ObjectNode json = networks.addObject().put("network", membership.network());
      Optional.ofNullable(membership.address()).ifPresent(address -> json.put("address", address));
      Optional.ofNullable(membership.reason()).ifPresent(reason -> json.put("reason", reason));
    }
    return networks;
  }

  /** The subnets of a network with their free address counts, and each address in use. */
  ObjectNode ofNetwork(String nameOrId) {
    var found = NetworkRoutes.find(view, nameOrId);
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
                                .put("free", subnet.freeCount())));
    ArrayNode warnings = json.putArray("warnings");
    SubnetOverlap.of(view, id).forEach(overlap -> warnings.add(overlap.warning()));
    ArrayNode users = json.putArray("users");
    for (NetworkUse.Holder holder : new NetworkUse(view).holders(id, found.value())) {
      users.addObject().put("address", holder.address()).put("user", holder.user());
    }
    return json;
  }
}
