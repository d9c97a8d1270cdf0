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
 * Creates and removes the Docker Engine networks that implement the swarm's networks on this node.
 * Each has a label with its ID in the swarm, and the name of the swarm's network. If that name is
 * taken, an overlay's ID is appended. All methods must be called within {@link #withLock}.
 */
final class ManagedNetworks {
  private static final Duration RESERVATION_TTL = Duration.ofSeconds(30);

  /** The {@code System.nanoTime()} at which each network was reserved, by its ID in the swarm. */
  private final Map<String, Long> reservedAtNanos = new HashMap<>();

  private final EngineNetworks networks;
  private final BridgeSubnets subnets;
  private final GatewayNetwork gateway;
  private final Lock lock = new ReentrantLock();

  ManagedNetworks(EngineNetworks networks, BridgeSubnets subnets) {
    this.networks = networks;
    this.subnets = subnets;
    this.gateway = new GatewayNetwork(networks, subnets);
  }

  <T> T withLock(Supplier<T> work) {
    try {
      lock.lockInterruptibly();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw EngineException.unavailable(
          "engine: interrupted while waiting for the network lock", e);
    }
    try {
      return work.get();
    } finally {
      lock.unlock();
    }
  }

  /** Creates the network if it does not exist; returns the engine's description of it. */
  JsonNode ensure(NodeNetwork desired) {
    return find(desired.id()).orElseGet(() -> create(createRequest(desired)));
  }

  /**
   * Creates this node's bridge for an overlay network if it does not exist. A bridge from Skep
   * 0.2.0, which has its gateway address on the host, is recreated once no container needs it.
   */
  EngineOverlay ensure(OverlayNetwork desired) {
    Optional<JsonNode> found = find(desired.id());
    if (found.isPresent()) {
      boolean onHost = OverlayJson.hasGatewayOnHost(found.get());
      if (!onHost || !networks.removeIfUnused(found.get())) {
        return new EngineOverlay(desired, EngineNetworks.name(found.get()), onHost);
      }
    }
    String name = desired.name();
    boolean taken =
        networks.all().stream()
            .anyMatch(
                other -> EngineNetworks.name(other).equals(desired.name()) && !tryEvict(other));
    if (taken
        || name.equals(OverlayNames.GATEWAY_BRIDGE)
        || name.equals(OverlayJson.MESH_NETWORK)) {
      name = OverlayNames.disambiguatedName(name, desired.id());
    }
    ObjectNode body = OverlayJson.of(desired, name, networks.isDocker28OrLater());
    try {
      networks.create(body);
    } catch (EngineException e) {
      if (e.isTemporary() || !removeConflicts(desired)) {
        throw e;
      }
      networks.create(body);
    }
    return new EngineOverlay(desired, name, false);
  }

  /**
   * Removes the networks that use an overlay's subnets or bridge name; returns whether there were
   * any. Throws {@link EngineException} if a network with an overlapping subnet cannot be removed.
   */
  private boolean removeConflicts(OverlayNetwork desired) {
    boolean foundConflict = false;
    for (JsonNode other : networks.all()) {
      Optional<String> overlap = SubnetOverlaps.describe(desired, other);
      if (overlap.isPresent() && !tryEvict(other)) {
        throw EngineException.refused(overlap.get());
      }
      String bridge = other.path("Options").path(OverlayNames.BRIDGE_NAME_OPTION).asText();
      foundConflict |=
          overlap.isPresent()
              || (bridge.equals(OverlayNames.bridgeDevice(desired.vxlan())) && tryEvict(other));
    }
    return foundConflict;
  }

  /**
   * Removes a network that conflicts with an overlay, if this node created it and does not need it;
   * returns whether it is gone. Another overlay can conflict only after the swarm has removed it,
   * so its stopped containers are disconnected: their addresses would clash in the new overlay.
   */
  private boolean tryEvict(JsonNode other) {
    if (OverlayJson.isOverlay(other) && !networks.hasRunningContainers(other)) {
      networks.disconnectStandalone(other);
      return networks.remove(other);
    }
    // OLD_SETTINGS marks a docker_gwbridge that replaced an existing one, so it must stay.
    return !EngineNetworks.swarmId(other).isEmpty()
        && !other.path("Labels").has(TaskLabels.NETWORK_OLD_SETTINGS)
        && networks.removeIfUnused(other);
  }

  /** Protects a network from removal while a standalone container is about to join it. */
  void reserve(String id) {
    reservedAtNanos.put(id, System.nanoTime());
  }

  /** Ends a reservation, because the container that has joined the network now keeps it in use. */
  void endReservation(String id) {
    reservedAtNanos.remove(id);
  }

  /** Removes all networks that no container needs; returns whether all are gone. */
  boolean removeAll() {
    reservedAtNanos.clear();
    boolean allRemoved = true;
    for (JsonNode each : networks.withLabel(TaskLabels.NETWORK_ID)) {
      boolean isGateway = EngineNetworks.swarmId(each).equals(NetworkEngine.GATEWAY);
      allRemoved &= isGateway ? gateway.removeIfUnused(each) : networks.removeIfUnused(each);
    }
    return allRemoved;
  }

  /** Whether the engine turns on IPv6 forwarding at start only because of a swarm network. */
  boolean forwardsIpv6ForSwarm() {
    return !networks.withLabel(TaskLabels.NETWORK_FORWARDING_OFF).isEmpty();
  }

  /** Removes one network, unless a container needs it; returns whether it is gone. */
  boolean release(String id) {
    reservedAtNanos.remove(id);
    return find(id).isEmpty()
        || retainOnly(
            networks.withLabel(TaskLabels.NETWORK_ID).stream()
                .map(EngineNetworks::swarmId)
                .filter(other -> !other.equals(id))
                .collect(Collectors.toSet()));
  }

  void ensureMeshNetwork() {
    subnets.recordSubnet(
        find(NetworkEngine.MESH_NETWORK_ID).orElseGet(() -> create(OverlayJson.meshNetwork())));
  }

  void ensureGateway() {
    gateway.ensure();
  }

  private Optional<JsonNode> find(String id) {
    return networks.withLabel(TaskLabels.NETWORK_ID + "=" + id).stream().findFirst();
  }

  private JsonNode create(ObjectNode body) {
    try {
      networks.create(subnets.withSubnet(body));
    } catch (EngineException e) {
      if (e.kind() != Kind.CONFLICT || !removeStaleSwarmNetwork(EngineNetworks.name(body))) {
        throw e;
      }
      networks.create(body);
    }
    return body;
  }

  private boolean removeStaleSwarmNetwork(String name) {
    return networks.withLabel(TaskLabels.NETWORK_ID).stream()
        .filter(each -> EngineNetworks.name(each).equals(name))
        .findFirst()
        .map(networks::remove)
        .orElse(false);
  }

  /** Removes all networks but the given and the permanent ones; returns whether they are gone. */
  boolean retainOnly(Set<String> neededIds) {
    reservedAtNanos
        .values()
        .removeIf(since -> System.nanoTime() - since > RESERVATION_TTL.toNanos());
    boolean allRemoved = true;
    for (JsonNode each : networks.withLabel(TaskLabels.NETWORK_ID)) {
      String id = EngineNetworks.swarmId(each);
      if (isPermanent(each)) {
        subnets.recordSubnet(each);
      } else if (!neededIds.contains(id)) {
        allRemoved &= !reservedAtNanos.containsKey(id) && networks.removeIfUnused(each);
      }
    }
    return allRemoved;
  }

  /**
   * Whether a network stays until the node leaves. {@code docker_gwbridge} (the gateway) and the
   * routing mesh's bridge do, because firewall rules name their subnets. The exception is a mesh
   * bridge with IPv6 from an earlier release, because it makes the engine turn on forwarding.
   */
  private static boolean isPermanent(JsonNode network) {
    String id = EngineNetworks.swarmId(network);
    return id.equals(NetworkEngine.GATEWAY)
        || (id.equals(NetworkEngine.MESH_NETWORK_ID) && !network.path("EnableIPv6").asBoolean());
  }

  private ObjectNode createRequest(NodeNetwork desired) {
    NetworkSpec spec = desired.spec();
    String configFrom = spec.configFrom();
    ObjectNode body =
        configFrom == null
            ? bodyFromSpec(spec)
            : new ConfigNetwork(networks, configFrom).settingsFor(desired);
    body.put("Name", desired.name())
        .put("Driver", spec.driver())
        .put("CheckDuplicate", true)
        .put("Internal", spec.internal())
        .put("Attachable", spec.attachable());
    ObjectNode labels = body.withObject("/Labels");
    labels.put(TaskLabels.NETWORK_ID, desired.id());
    if (configFrom != null) {
      labels.put(TaskLabels.NETWORK_CONFIG, configFrom);
    }
    return body;
  }

  private static ObjectNode bodyFromSpec(NetworkSpec spec) {
    ObjectNode body = EngineApi.JSON.createObjectNode().put("EnableIPv6", spec.ipv6());
    putAll(body.putObject("Options"), spec.options());
    putAll(body.putObject("Labels"), spec.labels());
    ObjectNode ipam = body.putObject("IPAM");
    ipam.put("Driver", spec.ipamDriver() == null ? "default" : spec.ipamDriver());
    putAll(ipam.putObject("Options"), spec.ipamOptions());
    ipam.set("Config", EngineApi.JSON.valueToTree(spec.pools() == null ? List.of() : spec.pools()));
    return body;
  }

  private static void putAll(ObjectNode object, @Nullable Map<String, String> values) {
    Optional.ofNullable(values).ifPresent(all -> all.forEach(object::put));
  }
}
