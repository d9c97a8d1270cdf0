package io.skep.agent.network.datapath;

import io.skep.agent.network.datapath.RoutingMesh.PublishedPort;
import io.skep.agent.network.state.NetworkState;
import io.skep.model.address.PublishLabels;
import io.skep.model.address.PublishScope;
import io.skep.model.spec.PortConfig;
import io.skep.protocol.NetworkUpdate.ServiceEndpoint;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;

/**
 * The published ports of the routing mesh, in groups that share nftables rules. A range may have
 * thousands of ports and seldom changes, so the result is cached while its services are the same.
 * {@code services} (those with ports) and {@code groups} are keyed by service ID. {@code targets}
 * has the nftables map elements from published to target port, by protocol.
 */
record MeshPorts(
    Map<String, ServiceEndpoint> services,
    SortedMap<String, List<PortGroup>> groups,
    Set<PublishedPort> all,
    Map<String, Map<String, String>> targets) {

  private static final int MAX_PORT = 65_535;
  private static final AtomicReference<MeshPorts> CACHE =
      new AtomicReference<>(new MeshPorts(Map.of(), new TreeMap<>(), Set.of(), Map.of()));

  /**
   * Ports of one service with the same protocol and scope (the node addresses that they are
   * published on), in ascending order, and the target port of each. Either all or none of them
   * equal their target port. {@code oneTarget} is whether they all share a single target port.
   */
  record PortGroup(List<PublishedPort> ports, List<Long> targets, boolean oneTarget) {
    PublishedPort first() {
      return ports.getFirst();
    }

    /** Whether the kernel must look up each port's target in a map. */
    boolean needsTargetMap() {
      return !oneTarget && targets.getFirst() != first().number();
    }
  }

  private record GroupKey(
      String protocol, PublishScope scope, boolean equalsOwnTarget, boolean isDns) {}

  static MeshPorts of(NetworkState state) {
    Map<String, ServiceEndpoint> services = new HashMap<>();
    for (ServiceEndpoint service : state.services().values()) {
      if (!service.ports().isEmpty()) {
        services.put(service.id(), service);
      }
    }
    return CACHE.updateAndGet(
        cached -> cached.services.equals(services) ? cached : cached.update(services));
  }

  private MeshPorts update(Map<String, ServiceEndpoint> next) {
    SortedMap<String, List<PortGroup>> grouped = new TreeMap<>();
    next.forEach(
        (id, service) ->
            grouped.put(
                id,
                service.equals(services.get(id))
                    ? groups.getOrDefault(id, List.of())
                    : groups(service)));
    Set<PublishedPort> ports = new LinkedHashSet<>();
    Map<String, Map<String, String>> maps = new HashMap<>();
    for (PortGroup group : grouped.values().stream().flatMap(List::stream).toList()) {
      ports.addAll(group.ports());
      if (group.first().overlapsHostResolver()) { // port 53: of loopback, gets only 127.0.0.1
        ports.add(group.first().atLocalhost());
      }
      for (int i = 0; group.needsTargetMap() && i < group.ports().size(); i++) {
        maps.computeIfAbsent(group.first().protocol(), protocol -> new LinkedHashMap<>())
            .put(Long.toString(group.ports().get(i).number()), group.targets().get(i).toString());
      }
    }
    return new MeshPorts(next, grouped, Collections.unmodifiableSet(ports), maps);
  }

  private static List<PortGroup> groups(ServiceEndpoint service) {
    PublishLabels labels = PublishLabels.of(service.publishing()); // io.skep.publish.*
    Map<GroupKey, List<PortConfig>> byKey = new LinkedHashMap<>();
    service.ports().stream()
        .filter(port -> isPort(port.publishedPort()) && isPort(port.targetPort()))
        .sorted(Comparator.comparingLong(PortConfig::publishedPort))
        .forEach(
            port -> {
              GroupKey key =
                  new GroupKey(
                      PublishedPort.of(port).protocol(),
                      labels.scope(port),
                      port.publishedPort() == port.targetPort(),
                      port.publishedPort() == PublishedPort.DNS_PORT);
              byKey.computeIfAbsent(key, first -> new ArrayList<>()).add(port);
            });
    List<PortGroup> groups = new ArrayList<>();
    byKey.forEach(
        (key, ports) -> {
          List<Long> targets = ports.stream().map(PortConfig::targetPort).toList();
          groups.add(
              new PortGroup(
                  ports.stream()
                      .map(port -> new PublishedPort(key.protocol, port.publishedPort(), key.scope))
                      .toList(),
                  targets,
                  targets.stream().allMatch(targets.getFirst()::equals)));
        });
    return groups;
  }

  private static boolean isPort(long number) {
    return number > 0 && number <= MAX_PORT;
  }
}
