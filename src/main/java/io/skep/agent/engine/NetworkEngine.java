package io.skep.agent.engine;

import io.skep.protocol.OverlayNetwork;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * What the node's networking needs of an engine that runs containers on this host. All methods
 * block, may be interrupted, and throw {@link EngineException}.
 */
public interface NetworkEngine {
  /** The id of the bridge that connects containers to the routing mesh. */
  String MESH = "mesh";

  /** The id of {@link OverlayNames#GATEWAY_BRIDGE}, if this node has made it. */
  String GATEWAY = "gateway";

  /** Whether the containers run on this host, so that its kernel connects them. */
  boolean isLocal();

  /**
   * Lists the running containers that are in networks made for the swarm, or that have left them
   * and still ask this node for names.
   */
  List<NetworkedContainer> networked();

  /** Makes this node's part of an overlay network for a plain container, unless it exists. */
  EngineOverlay ensure(OverlayNetwork network);

  /**
   * Whether the engine turns IPv6 forwarding on at each start for a network of the swarm, although
   * the host is no router.
   */
  boolean forwardsForSwarm();

  /** Removes this node's part of a network that the swarm has removed, unless it is in use. */
  void release(String network);

  /**
   * Connects a container to the gateway network or disconnects it, as its other networks require.
   * Does nothing if the container is gone.
   *
   * @return whether the container is or was in an overlay network
   */
  boolean alignGateway(String container);

  /**
   * Tells a container's endpoint in the gateway network of the containers that have come since it
   * was connected. Does nothing if it has none, runs, or is gone.
   *
   * @param coming the host names of tasks that may start at the same time
   */
  void beforeStart(String container, Supplier<List<String>> coming);

  /** A container on the engine. */
  record Listed(String id, String name, boolean running) {}

  /**
   * Lists all containers, running or not, by their ids and by the values of their labels {@link
   * TaskLabels#CONTAINER}.
   */
  Map<String, Listed> containers();

  /** The host name of a container; empty if the container is gone. */
  Optional<String> hostname(String container);

  /** Runs a callback whenever a container starts, ends or changes its name or its networks. */
  void watchNetworks(Runnable changed);
}
