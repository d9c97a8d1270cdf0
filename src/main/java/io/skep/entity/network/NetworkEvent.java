package io.skep.entity.network;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.skep.model.ObservedContainer;
import io.skep.model.address.ContainerEndpoint;
import io.skep.model.address.NetworkAllocation;
import io.skep.model.spec.NetworkSpec;
import org.jspecify.annotations.Nullable;

/** Events of a network. */
public sealed interface NetworkEvent {
  /**
   * The network was created. The allocation has an overlay network's subnets and VXLAN IDs. It is
   * null for other networks, and in events of early releases, where it is derived on replay.
   */
  record NetworkCreated(
      NetworkSpec spec,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable NetworkAllocation allocation)
      implements NetworkEvent {
    public NetworkCreated(NetworkSpec spec) {
      this(spec, null);
    }
  }

  /** A standalone container, which belongs to no task, was connected. */
  record ContainerAttached(ContainerEndpoint endpoint) implements NetworkEvent {}

  /** A standalone container was started, stopped or renamed. */
  record ContainerObserved(String container, ObservedContainer observed) implements NetworkEvent {}

  /** A standalone container was disconnected, and its address is free again. */
  record ContainerDetached(String container) implements NetworkEvent {}

  /** The network was removed, and its subnets are free again. */
  record NetworkRemoved() implements NetworkEvent {}
}
