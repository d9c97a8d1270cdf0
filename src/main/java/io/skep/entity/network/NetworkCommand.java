package io.skep.entity.network;

import io.skep.model.ObservedContainer;
import io.skep.model.address.ContainerEndpoint;
import io.skep.model.address.NetworkAllocation;
import io.skep.model.spec.NetworkSpec;
import org.jspecify.annotations.Nullable;

/** Commands to a network. Specs must be validated before. */
public sealed interface NetworkCommand {
  /**
   * Creates the network. The admission rules have checked that its name and subnets are free.
   *
   * @param allocation what an overlay network gets; null for other networks
   */
  record CreateNetwork(NetworkSpec spec, @Nullable NetworkAllocation allocation)
      implements NetworkCommand {
    /** Creates a network whose addresses are not allocated yet. */
    public CreateNetwork(NetworkSpec spec) {
      this(spec, null);
    }
  }

  /**
   * Connects a container that belongs to no task.
   *
   * @param endpoint without an address for any, or with the one that its user wants
   */
  record AttachContainer(ContainerEndpoint endpoint) implements NetworkCommand {}

  /** Records what its node has seen of such a container; does nothing if it is not connected. */
  record ObserveContainer(String container, ObservedContainer observed) implements NetworkCommand {}

  /** Disconnects such a container; does nothing if it is not connected. */
  record DetachContainer(String container) implements NetworkCommand {}

  /** Removes the network. The admission rules have checked that it is not in use. */
  record RemoveNetwork() implements NetworkCommand {}
}
