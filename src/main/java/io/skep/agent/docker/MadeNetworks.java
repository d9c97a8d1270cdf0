package io.skep.agent.docker;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.agent.engine.EngineException;
import io.skep.agent.engine.EngineException.Kind;
import io.skep.agent.engine.EngineOverlay;
import io.skep.agent.engine.NetworkEngine;
import io.skep.agent.engine.OverlayNames;
import io.skep.agent.engine.TaskLabels;
import io.skep.model.spec.NetworkSpec;
import io.skep.model.spec.NodeNetwork;
import io.skep.protocol.OverlayNetwork;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Creates and removes the engine networks that implement the swarm's networks on this node. Each
 * has a label with its ID in the swarm, and the name of the swarm's network. If that name is taken,
 * an overlay's ID is appended. All other methods must be called within {@link #alone}.
 */
final class MadeNetworks {
  private static final Duration RESERVATION = Duration.ofSeconds(30);

  /** The {@code System.nanoTime()} at which each network was reserved, by its ID in the swarm. */
  private final Map<String, Long> reserved = new HashMap<>();

  private final EngineNetworks networks;
  private final BridgeSubnets subnets;
  private final GatewayNetwork gateway;
  private final Lock lock = new ReentrantLock();

  MadeNetworks(EngineNetworks networks, BridgeSubnets subnets) {
    this.networks = networks;
    this.subnets = subnets;
    this.gateway = new GatewayNetwork(networks, subnets);
  }

  /** Runs work that creates, uses or removes these networks, under a lock. */
  <T> T alone(Supplier<T> work) {
    try {
      lock.lockInterruptibly();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw EngineException.unavailable("engine: given up while others use its networks", e);
    }
    try {
      return work.get();
    } finally {
      lock.unlock();
    }
  }

  /** Creates the network if it does not exist; returns the engine's description of it. */
  JsonNode ensure(NodeNetwork wanted) {
    return find(wanted.id()).orElseGet(() -> create(body(wanted)));
  }

  /**
   * Creates this node's bridge for an overlay network if it does not exist. A bridge from Skep
   * 0.2.0, which has its gateway address on the host, is recreated once no container needs it.
   */
  EngineOverlay ensure(OverlayNetwork wanted) {
    Optional<JsonNode> found = find(wanted.id());
    if (found.isPresent()) {
      boolean onHost = OverlayJson.isOnHost(found.get());
      if (!onHost || !networks.removeUnused(found.get())) {
        return new EngineOverlay(wanted, EngineNetworks.name(found.get()), onHost);
      }
    }
    String name = wanted.name();
    boolean taken =
        networks.all().stream()
            .anyMatch(
                other -> EngineNetworks.name(other).equals(wanted.name()) && !givesWay(other));
    if (taken || name.equals(OverlayNames.GATEWAY_BRIDGE) || name.equals(OverlayJson.MESH_NAME)) {
      name = OverlayNames.besideLocal(name, wanted.id());
    }
    ObjectNode body = OverlayJson.of(wanted, name, networks.isRecent());
    try {
      networks.create(body);
    } catch (EngineException e) {
      if (e.isTemporary() || !madeRoom(wanted)) {
        throw e;
      }
      networks.create(body);
    }
    return new EngineOverlay(wanted, name, false);
  }

  /**
   * Removes the networks that use an overlay's subnets or bridge name; returns whether there were
   * any. Throws {@link EngineException} if a network with an overlapping subnet cannot be removed.
   */
  private boolean madeRoom(OverlayNetwork wanted) {
    boolean any = false;
    for (JsonNode other : networks.all()) {
      Optional<String> overlap = Overlaps.between(wanted, other);
      if (overlap.isPresent() && !givesWay(other)) {
        throw EngineException.refused(overlap.get());
      }
      String bridge = other.path("Options").path(OverlayNames.BRIDGE).asText();
      any |=
          overlap.isPresent()
              || (bridge.equals(OverlayNames.bridge(wanted.vxlan())) && givesWay(other));
    }
    return any;
  }

  /**
   * Removes a network that conflicts with an overlay, if this node created it and does not need it;
   * returns whether it is gone. Another overlay can conflict only after the swarm has removed it,
   * so its stopped containers are disconnected: their addresses would clash in the new overlay.
   */
  private boolean givesWay(JsonNode other) {
    if (OverlayJson.isOverlay(other) && !networks.isActive(other)) {
      networks.disconnectPlain(other);
      return networks.remove(other);
    }
    return !EngineNetworks.swarmId(other).isEmpty()
        && !other.path("Labels").has(TaskLabels.NETWORK_ORIGINAL)
        && networks.removeUnused(other);
  }

  /** Protects a network from removal while a standalone container is about to join it. */
  void reserve(String id) {
    reserved.put(id, System.nanoTime());
  }

  /** Ends a reservation, because the container that has joined the network now keeps it in use. */
  void joined(String id) {
    reserved.remove(id);
  }

  /** Removes all networks that no container needs; returns whether all are gone. */
  boolean removeAll() {
    reserved.clear();
    boolean all = true;
    for (JsonNode each : networks.labelled(TaskLabels.NETWORK_ID)) {
      boolean isGateway = EngineNetworks.swarmId(each).equals(NetworkEngine.GATEWAY);
      all &= isGateway ? gateway.removeUnused(each) : networks.removeUnused(each);
    }
    return all;
  }

  /** See {@link NetworkEngine#forwardsForSwarm}. */
  boolean forwardsForSwarm() {
    return !networks.labelled(TaskLabels.NETWORK_NO_ROUTER).isEmpty();
  }

  /** Removes one network, unless a container needs it; returns whether it is gone. */
  boolean release(String id) {
    reserved.remove(id);
    return find(id).isEmpty()
        || keep(
            networks.labelled(TaskLabels.NETWORK_ID).stream()
                .map(EngineNetworks::swarmId)
                .filter(other -> !other.equals(id))
                .collect(Collectors.toSet()));
  }

  void ensureMesh() {
    subnets.note(find(NetworkEngine.MESH).orElseGet(() -> create(OverlayJson.mesh())));
  }

  void ensureGateway() {
    gateway.ensure();
  }

  private Optional<JsonNode> find(String id) {
    return networks.labelled(TaskLabels.NETWORK_ID + "=" + id).stream().findFirst();
  }

  private JsonNode create(ObjectNode body) {
    try {
      networks.create(subnets.chosenFor(body));
    } catch (EngineException e) {
      if (e.kind() != Kind.CONFLICT || !cleared(EngineNetworks.name(body))) {
        throw e;
      }
      networks.create(body);
    }
    return body;
  }

  /** Removes a same-named leftover of an earlier swarm network; returns whether it is gone. */
  private boolean cleared(String name) {
    return networks.labelled(TaskLabels.NETWORK_ID).stream()
        .filter(each -> EngineNetworks.name(each).equals(name))
        .findFirst()
        .map(networks::remove)
        .orElse(false);
  }

  /** Removes all networks but the given and the permanent ones; returns whether they are gone. */
  boolean keep(Set<String> wanted) {
    reserved.values().removeIf(since -> System.nanoTime() - since > RESERVATION.toNanos());
    boolean all = true;
    for (JsonNode each : networks.labelled(TaskLabels.NETWORK_ID)) {
      String id = EngineNetworks.swarmId(each);
      if (stays(each)) {
        subnets.note(each);
      } else if (!wanted.contains(id)) {
        all &= !reserved.containsKey(id) && networks.removeUnused(each);
      }
    }
    return all;
  }

  /**
   * Whether a network stays until the node leaves. The gateway and mesh bridges do, because
   * firewall rules name their subnets. The exception is a mesh bridge with IPv6 from an earlier
   * release, because it makes the engine turn on forwarding.
   */
  private static boolean stays(JsonNode network) {
    String id = EngineNetworks.swarmId(network);
    return id.equals(NetworkEngine.GATEWAY)
        || (id.equals(NetworkEngine.MESH) && !network.path("EnableIPv6").asBoolean());
  }

  private ObjectNode body(NodeNetwork wanted) {
    NetworkSpec spec = wanted.spec();
    String from = spec.configFrom();
    ObjectNode body =
        from == null ? own(spec) : new ConfigNetwork(networks, from).settingsFor(wanted);
    body.put("Name", wanted.name())
        .put("Driver", spec.driver())
        .put("CheckDuplicate", true)
        .put("Internal", spec.internal())
        .put("Attachable", spec.attachable());
    ObjectNode labels = body.withObject("/Labels");
    labels.put(TaskLabels.NETWORK_ID, wanted.id());
    if (from != null) {
      labels.put(TaskLabels.NETWORK_CONFIG, from);
    }
    return body;
  }

  private static ObjectNode own(NetworkSpec spec) {
    ObjectNode body = EngineApi.JSON.createObjectNode().put("EnableIPv6", spec.ipv6());
    put(body.putObject("Options"), spec.options());
    put(body.putObject("Labels"), spec.labels());
    ObjectNode ipam = body.putObject("IPAM");
    ipam.put("Driver", spec.ipamDriver() == null ? "default" : spec.ipamDriver());
    put(ipam.putObject("Options"), spec.ipamOptions());
    ipam.set("Config", EngineApi.JSON.valueToTree(spec.pools() == null ? List.of() : spec.pools()));
    return body;
  }

  private static void put(ObjectNode object, @Nullable Map<String, String> values) {
    Optional.ofNullable(values).ifPresent(all -> all.forEach(object::put));
  }
}
