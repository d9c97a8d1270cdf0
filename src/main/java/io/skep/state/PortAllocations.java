package io.skep.state;

import io.skep.model.ServiceId;
import io.skep.model.address.ServiceAddresses;
import io.skep.model.spec.PortConfig;
import io.skep.model.spec.ServiceSpec;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/**
 * The published ports of a service: first those fixed in its spec, then the dynamic ones. A dynamic
 * port is the next free one from 30000 to 32767 after {@code last}, the one most recently assigned
 * to any service for that protocol.
 *
 * @param hadFreePorts false if no port was free, so that one was assigned twice; old logs contain
 *     such services, but new ones are rejected
 */
record PortAllocations(List<PortConfig> ports, PMap<String, Long> last, boolean hadFreePorts) {
  private static final long MIN_DYNAMIC_PORT = 30_000;
  private static final long MAX_DYNAMIC_PORT = 32_767;
  private static final long NO_PORT = 0;
  static final PMap<String, Long> NONE_ASSIGNED = HashTreePMap.empty();

  static boolean isInDynamicRange(long port) {
    return port >= MIN_DYNAMIC_PORT && port <= MAX_DYNAMIC_PORT;
  }

  /** A dynamic port keeps its number, unless another port of the service has that number. */
  static PortAllocations allocate(
      AddressAllocations allocations, ServiceId id, @Nullable ServiceSpec spec) {
    return allocate(allocations, id, spec, false);
  }

  /** For events that store no ports: their replay must repeat the duplicates of old releases. */
  static PortAllocations allocateLegacy(
      AddressAllocations allocations, ServiceId id, @Nullable ServiceSpec spec) {
    return allocate(allocations, id, spec, true);
  }

  private static PortAllocations allocate(
      AddressAllocations allocations, ServiceId id, @Nullable ServiceSpec spec, boolean isLegacy) {
    boolean hadFreePorts = true;
    List<PortConfig> all = new ArrayList<>();
    PMap<String, Long> lastAssigned = allocations.lastPorts();
    ServiceAddresses before = allocations.services().get(id);
    List<PortConfig> previousPorts = before == null ? List.of() : before.ports();
    List<PortConfig> requested = spec == null ? List.of() : Endpoints.ports(spec);
    requested.stream().filter(port -> !isDynamic(port)).forEach(all::add);
    List<PortConfig> dynamic = requested.stream().filter(PortAllocations::isDynamic).toList();
    Map<PortConfig, List<PortConfig>> previous =
        previousPorts.stream().collect(Collectors.groupingBy(it -> withPublishedPort(it, NO_PORT)));
    Set<String> used =
        all.stream()
            .filter(Endpoints::isIngress)
            .map(PortAllocations::key)
            .collect(Collectors.toCollection(HashSet::new));
    Map<String, BitSet> taken = dynamic.isEmpty() ? Map.of() : takenPorts(allocations, all);
    for (PortConfig port : dynamic) {
      long assigned =
          previous.getOrDefault(port, List.of()).stream()
              .filter(it -> isLegacy || !used.contains(key(it)))
              .findFirst()
              .map(PortConfig::publishedPort)
              .orElse(NO_PORT);
      if (assigned == 0) {
        String protocol = String.valueOf(port.protocol());
        long lastPort = lastAssigned.getOrDefault(protocol, MIN_DYNAMIC_PORT - 1);
        long next = nextFree(taken.getOrDefault(protocol, new BitSet()), lastPort);
        hadFreePorts &= next != NO_PORT;
        assigned = next == NO_PORT ? lastPort : next;
        lastAssigned = lastAssigned.plus(protocol, assigned);
      }
      all.add(withPublishedPort(port, assigned));
      markTaken(taken, all.getLast());
      used.add(key(all.getLast()));
    }
    return new PortAllocations(all, lastAssigned, hadFreePorts);
  }

  /** Returns the last assigned port of each protocol after a service's ports have changed. */
  static PMap<String, Long> updateLastAssigned(
      PMap<String, Long> last, List<PortConfig> before, List<PortConfig> after) {
    PMap<String, Long> next = last;
    Set<PortConfig> previousPorts = new HashSet<>(before);
    for (PortConfig port : after) {
      if (isInDynamicRange(port.publishedPort())
          && Endpoints.isIngress(port)
          && !previousPorts.contains(port)) {
        next = next.plus(String.valueOf(port.protocol()), port.publishedPort());
      }
    }
    return next;
  }

  private static String key(PortConfig port) {
    return port.publishedPort() + "/" + port.protocol();
  }

  static boolean isDynamic(PortConfig port) {
    return port.publishedPort() == 0 && Endpoints.isIngress(port);
  }

  /** Returns, by protocol, the dynamic-range ports that any service has or this one will get. */
  private static Map<String, BitSet> takenPorts(
      AddressAllocations allocations, List<PortConfig> ownPorts) {
    Map<String, BitSet> taken = new HashMap<>();
    ownPorts.forEach(port -> markTaken(taken, port));
    allocations
        .services()
        .values()
        .forEach(service -> service.ports().forEach(port -> markTaken(taken, port)));
    return taken;
  }

  private static void markTaken(Map<String, BitSet> taken, PortConfig port) {
    if (isInDynamicRange(port.publishedPort()) && port.protocol() != null) {
      taken
          .computeIfAbsent(port.protocol(), protocol -> new BitSet())
          .set((int) port.publishedPort());
    }
  }

  /** Returns the first free port after {@code last}, wrapping around; 0 if none is free. */
  private static long nextFree(BitSet taken, long last) {
    long after = taken.nextClearBit((int) (last >= MAX_DYNAMIC_PORT ? MIN_DYNAMIC_PORT : last + 1));
    long next = after > MAX_DYNAMIC_PORT ? taken.nextClearBit((int) MIN_DYNAMIC_PORT) : after;
    return next > MAX_DYNAMIC_PORT ? NO_PORT : next;
  }

  private static PortConfig withPublishedPort(PortConfig port, long number) {
    return new PortConfig(
        port.name(), port.protocol(), port.targetPort(), number, port.publishMode());
  }
}
