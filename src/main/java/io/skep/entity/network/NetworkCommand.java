package io.skep.entity.network;

import io.skep.model.ObservedContainer;
import io.skep.model.address.ContainerEndpoint;
import io.skep.model.address.NetworkAllocation;
import io.skep.model.spec.NetworkSpec;
import org.jspecify.annotations.Nullable;

/** Commands to a network. The caller must have validated the specs. */
public sealed interface NetworkCommand {
  /** Creates the network, whose name and subnets are free. Only overlays have an allocation. */
  record CreateNetwork(NetworkSpec spec, @Nullable NetworkAllocation allocation)
      implements NetworkCommand {
    public CreateNetwork(NetworkSpec spec) {
      this(spec, null);
    }
  }

  /** Connects a standalone container; an endpoint without an address is allocated one. */
  record AttachContainer(ContainerEndpoint endpoint) implements NetworkCommand {}

  /** Records the observed state of a standalone container; does nothing if it is not connected. */
  record ObserveContainer(String container, ObservedContainer observed) implements NetworkCommand {}

  /** Disconnects a standalone container; does nothing if it is not connected. */
  record DetachContainer(String container) implements NetworkCommand {}

  /** Removes the network. The admission rules have checked that it is not in use. */
  record RemoveNetwork() implements NetworkCommand {}
}
