package io.skep.entity.network;

import io.skep.model.NodeId;
import io.skep.model.address.ContainerEndpoint;
import io.skep.model.spec.NetworkSpec;
import java.time.Instant;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/**
 * The state of a network. {@code containers} has the connected containers that belong to no task,
 * keyed by {@link ContainerEndpoint#container}.
 */
public record Network(
    NetworkSpec spec,
    Instant createdAt,
    PMap<String, ContainerEndpoint> containers,
    boolean removed) {
  public Network(NetworkSpec spec, Instant createdAt, boolean removed) {
    this(spec, createdAt, HashTreePMap.empty(), removed);
  }

  public String name() {
    String name = spec.name();
    return name == null ? "" : name;
  }

  Network withContainers(PMap<String, ContainerEndpoint> connected) {
    return new Network(spec, createdAt, connected, removed);
  }

  /** Returns the network without the containers of a node, which has left the swarm. */
  public Network withoutContainersOn(NodeId node) {
    PMap<String, ContainerEndpoint> remaining = containers;
    for (ContainerEndpoint each : containers.values()) {
      remaining = each.node().equals(node) ? remaining.minus(each.container()) : remaining;
    }
    return remaining.equals(containers) ? this : withContainers(remaining);
  }
}
