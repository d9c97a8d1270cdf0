package io.skep.agent.engine;

import io.skep.protocol.OverlayNetwork;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The Docker Engine operations that the node's networking needs. The gateway network ({@code
 * docker_gwbridge}) is the route to the outside for containers in overlays. All methods block, may
 * be interrupted, and throw {@link EngineException}.
 */
public interface NetworkEngine {
  /** The network ID used for the bridge that connects containers to the routing mesh. */
  String MESH_NETWORK_ID = "mesh";

  /** The network ID used for the gateway network, if this node created it. */
  String GATEWAY = "gateway";

  /** Whether the containers run on this host, so that its kernel connects them. */
  boolean isLocal();

  /** Lists the running containers that use the swarm's networks or this node's DNS server. */
  List<NetworkedContainer> networkedContainers();

  /** Creates this node's bridge for an overlay, if missing, for a standalone container to join. */
  EngineOverlay ensureOverlay(OverlayNetwork network);

  /** Whether the engine enables IPv6 forwarding at each start only because of a swarm network. */
  boolean forwardsIpv6ForSwarm();

  /** Removes this node's bridge for a network that the swarm has removed, unless it is in use. */
  void releaseNetwork(String network);

  /**
   * Connects a container to the gateway network or disconnects it, as its other networks require.
   * Does nothing if it is gone. Returns whether it is or was in an overlay network.
   */
  boolean reconcileGateway(String container);

  /**
   * Updates a stopped container's gateway endpoint, if any, so that the engine's DNS does not
   * resolve newer containers to their gateway addresses. {@code pendingHostnames} supplies the host
   * names of tasks that may start at the same time.
   */
  void beforeStart(String container, Supplier<List<String>> pendingHostnames);

  record ListedContainer(String id, String name, boolean running) {}

  /** Lists all containers, keyed both by ID and by {@link TaskLabels#STANDALONE_KEY}. */
  Map<String, ListedContainer> containers();

  /** Returns the host name of a container; empty if the container is gone. */
  Optional<String> hostname(String container);

  /** Runs a callback whenever a container starts, ends or changes its name or its networks. */
  void watchNetworks(Runnable onChange);
}
