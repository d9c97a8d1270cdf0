package io.skep.model.address;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.skep.model.NetworkId;
import io.skep.model.NodeId;
import io.skep.model.ObservedContainer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A standalone container (one without a task) that is attached to a swarm network.
 *
 * @param container its ID, or the key that its node assigned before the container had an ID
 * @param aliases its other DNS names in the network
 * @param address in CIDR form; null until allocated
 * @param observed null until its node has reported the container
 */
public record ContainerEndpoint(
    String container,
    NodeId node,
    String name,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> aliases,
    @Nullable String address,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable ObservedContainer observed) {
  public ContainerEndpoint {
    aliases = aliases == null ? List.of() : List.copyOf(aliases);
  }

  public ContainerEndpoint(
      String container, NodeId node, String name, List<String> aliases, @Nullable String address) {
    this(container, node, name, aliases, address, null);
  }

  public ContainerEndpoint withObserved(ObservedContainer seen) {
    return new ContainerEndpoint(container, node, seen.name(), aliases, address, seen);
  }

  public ContainerEndpoint withAddress(String allocated) {
    return new ContainerEndpoint(container, node, name, aliases, allocated, observed);
  }

  /** Whether the container runs, or has not been reported yet and may be about to start. */
  public boolean mayRun() {
    return observed == null || observed.running();
  }

  /** Returns the address without the prefix length; empty if there is none. */
  public String ip() {
    return new AllocatedAddress(new NetworkId("any"), address).ip(); // The network is irrelevant.
  }
}
