package io.skep.model.address;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.skep.model.NetworkId;
import io.skep.model.NodeId;
import io.skep.model.ObservedContainer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A container in a network of the swarm that does not belong to a task.
 *
 * @param container its id, or the key that its node has given it before it had one
 * @param aliases its other names in the network
 * @param address with the prefix length of its subnet; null if it has not been decided
 * @param observed null until its node has reported it
 */
public record ContainerEndpoint(
    String container,
    NodeId node,
    String name,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> aliases,
    @Nullable String address,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable ObservedContainer observed) {
  /** Copies the list. */
  public ContainerEndpoint {
    aliases = aliases == null ? List.of() : List.copyOf(aliases);
  }

  /** A container that its node has not reported yet. */
  public ContainerEndpoint(
      String container, NodeId node, String name, List<String> aliases, @Nullable String address) {
    this(container, node, name, aliases, address, null);
  }

  /** Returns the same container as its node has seen it. */
  public ContainerEndpoint as(ObservedContainer seen) {
    return new ContainerEndpoint(container, node, seen.name(), aliases, address, seen);
  }

  /** Returns the same container with this address. */
  public ContainerEndpoint at(String decided) {
    return new ContainerEndpoint(container, node, name, aliases, decided, observed);
  }

  /** Whether it runs, or has not been reported and may be about to start. */
  public boolean mayRun() {
    return observed == null || observed.running();
  }

  /** Returns the address without the prefix length; empty if there is none. */
  public String ip() {
    return new AllocatedAddress(new NetworkId("any"), address).ip();
  }
}
