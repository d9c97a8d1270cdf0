package io.skep.api.gate;

import io.skep.agent.engine.EngineOverlay;
import io.skep.api.http.ApiException;
import io.skep.protocol.OverlayAttachment;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Attaches this node's standalone containers to swarm networks; managers allocate addresses. */
public interface ContainerAttachments {
  /** A container's address, and the Docker Engine's network that the address belongs to. */
  record Allocation(OverlayAttachment attachment, EngineOverlay overlay) {}

  /**
   * Allocates an address for a container, and makes sure that the engine has the network. Fails
   * with {@link ApiException}: 404 for a network (name or id) that the swarm does not have.
   *
   * @param container its id, or the value of {@link io.skep.agent.engine.TaskLabels#STANDALONE_KEY}
   * @param address the address that the user requested; null for any
   */
  CompletionStage<Allocation> attach(
      String container,
      String name,
      String network,
      List<String> aliases,
      @Nullable String address);

  /**
   * Called after a container's networks changed: connects it to or disconnects it from the gateway
   * network (like docker_gwbridge), and waits until the node has processed the change.
   */
  CompletionStage<Void> onNetworksChanged(String container);

  /** Prepares the networks of a container, standalone or not, before it starts. */
  CompletionStage<Void> prepareStart(String container);

  /** Releases the address. Does nothing if the container has none in this network. */
  CompletionStage<Void> detach(String container, String networkId);
}
