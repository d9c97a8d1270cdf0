package io.skep.model.spec;

import io.skep.model.Immutable;
import io.skep.model.json.DockerJson;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A swarm network that does not span nodes: each node with a task in it creates its own.
 *
 * @param id the id of the network in the swarm
 * @param aliases DNS names of the task's container in this network, on the same node
 * @param driverOpts driver options for the container's endpoint
 */
@DockerJson
public record NodeNetwork(
    String id,
    NetworkSpec spec,
    @Nullable List<String> aliases,
    @Nullable Map<String, String> driverOpts) {
  public NodeNetwork {
    aliases = Immutable.list(aliases);
    driverOpts = Immutable.sorted(driverOpts);
  }

  /** Returns the name of the network, both in the swarm and on the node. */
  public String name() {
    return String.valueOf(spec.name());
  }
}
