package io.skep.entity.network;

import io.skep.model.ObservedContainer;
import io.skep.model.address.ContainerEndpoint;
import io.skep.model.address.NetworkAllocation;
import io.skep.model.spec.NetworkSpec;
import org.jspecify.annotations.Nullable;

/** Commands to a network. The caller must have validated the specs. */
public sealed interface NetworkCommand {
  /**
   * Creates the network. The admission rules have checked that its name and subnets are free.
   *
   * @param allocation the subnets and VXLAN ids of an overlay network; null for other networks
   */
  record CreateNetwork(NetworkSpec spec, @Nullable NetworkAllocation allocation)
      implements NetworkCommand {
    /** Creates a network whose addresses are not allocated yet. */
    public CreateNetwork(NetworkSpec spec) {
      this(spec, null);
    }
  }

  /**
   * Connects a standalone container, which belongs to no task.
   *
   * @param endpoint with the address that the user requested, or without one to have it allocated
   */
  record AttachContainer(ContainerEndpoint endpoint) implements NetworkCommand {}

  /** Records the observed state of a standalone container; does nothing if it is not connected. */
  record ObserveContainer(String container, ObservedContainer observed) implements NetworkCommand {}

  /** Disconnects a standalone container; does nothing if it is not connected. */
  record DetachContainer(String container) implements NetworkCommand {}

  /** Removes the network. The admission rules have checked that it is not in use. */
  record RemoveNetwork() implements NetworkCommand {}
}
