package io.skep.api.gate;

import io.skep.agent.engine.EngineOverlay;
import io.skep.api.http.ApiException;
import io.skep.protocol.OverlayAttachment;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Gives containers of this node that belong to no task a place in networks of the swarm. The
 * managers decide on their addresses.
 */
public interface ContainerAttachments {
  /** A container's address, and the network on the engine in which it has it. */
  record Place(OverlayAttachment attachment, EngineOverlay overlay) {}

  /**
   * Gets an address for a container, and makes sure that the engine has the network. Fails with
   * {@link ApiException}: 404 for a network that the swarm does not have.
   *
   * @param container its id, or the value of its label {@link
   *     io.skep.agent.engine.TaskLabels#CONTAINER}
   * @param network the name or id
   * @param address the one that its user wants; null for any
   */
  CompletionStage<Place> attach(
      String container,
      String name,
      String network,
      List<String> aliases,
      @Nullable String address);

  /**
   * Follows a change of a container's networks: connects it to the gateway network or disconnects
   * it, and waits until the node has taken note of it.
   */
  CompletionStage<Void> rewired(String container);

  /** Prepares the networks of any container for its start. */
  CompletionStage<Void> starting(String container);

  /** Gives the address back. Does nothing if the container has none in this network. */
  CompletionStage<Void> detach(String container, String networkId);
}
