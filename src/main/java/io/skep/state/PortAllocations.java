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
import org.jspecify.annotations.Nullable;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/**
 * The published ports of a service: first those fixed in its spec, then the dynamic ones. A dynamic
 * port is the next free one from 30000 to 32767 after the last assigned for its protocol.
 *
 * @param last the dynamic port most recently assigned to any service, by protocol
 * @param enough false if no port was free, so that one was assigned twice; old logs contain such
 *     services, but new ones are rejected
 */
record PortAllocations(List<PortConfig> ports, PMap<String, Long> last, boolean enough) {
  private static final long FIRST = 30_000;
  private static final long LAST = 32_767;
  private static final long NONE = 0;
  static final PMap<String, Long> BEFORE = HashTreePMap.empty();

  static boolean mayPick(long port) {
    return port >= FIRST && port <= LAST;
  }

  static PortAllocations pick(AddressAllocations now, ServiceId id, @Nullable ServiceSpec spec) {
    boolean enough = true;
    List<PortConfig> all = new ArrayList<>();
    PMap<String, Long> last = now.lastPorts();
    ServiceAddresses before = now.services().get(id);
    List<PortConfig> had = before == null ? List.of() : before.ports();
    List<PortConfig> asked = spec == null ? List.of() : Endpoints.ports(spec);
    asked.stream().filter(port -> !isOpen(port)).forEach(all::add);
    List<PortConfig> open = asked.stream().filter(PortAllocations::isOpen).toList();
    Map<PortConfig, Long> numbers = new HashMap<>();
    had.forEach(port -> numbers.putIfAbsent(published(port, NONE), port.publishedPort()));
    Map<String, BitSet> taken = open.isEmpty() ? Map.of() : taken(now, all);
    for (PortConfig port : open) {
      long kept = numbers.getOrDefault(port, NONE);
      if (kept == 0) {
        String protocol = String.valueOf(port.protocol());
        long newest = last.getOrDefault(protocol, FIRST - 1);
        long next = next(taken.getOrDefault(protocol, new BitSet()), newest);
        enough &= next != NONE;
        kept = next == NONE ? newest : next;
        last = last.plus(protocol, kept);
      }
      all.add(published(port, kept));
      take(taken, all.getLast());
    }
    return new PortAllocations(all, last, enough);
  }

  /** Returns the last assigned port of each protocol after a service's ports have changed. */
  static PMap<String, Long> lastOf(
      PMap<String, Long> last, List<PortConfig> before, List<PortConfig> now) {
    PMap<String, Long> next = last;
    Set<PortConfig> had = new HashSet<>(before);
    for (PortConfig port : now) {
      if (mayPick(port.publishedPort()) && Endpoints.isIngress(port) && !had.contains(port)) {
        next = next.plus(String.valueOf(port.protocol()), port.publishedPort());
      }
    }
    return next;
  }

  static boolean isOpen(PortConfig port) {
    return port.publishedPort() == 0 && Endpoints.isIngress(port);
  }

  /** Returns, by protocol, the dynamic-range ports that any service has or this one will get. */
  private static Map<String, BitSet> taken(AddressAllocations now, List<PortConfig> own) {
    Map<String, BitSet> taken = new HashMap<>();
    own.forEach(port -> take(taken, port));
    now.services().values().forEach(service -> service.ports().forEach(port -> take(taken, port)));
    return taken;
  }

  private static void take(Map<String, BitSet> taken, PortConfig port) {
    if (mayPick(port.publishedPort()) && port.protocol() != null) {
      taken.computeIfAbsent(port.protocol(), first -> new BitSet()).set((int) port.publishedPort());
    }
  }

  /** Returns the first free port after {@code last}, wrapping around; 0 if none is free. */
  private static long next(BitSet taken, long last) {
    long after = taken.nextClearBit((int) (last >= LAST ? FIRST : last + 1));
    long next = after > LAST ? taken.nextClearBit((int) FIRST) : after;
    return next > LAST ? NONE : next;
  }

  private static PortConfig published(PortConfig port, long number) {
    return new PortConfig(
        port.name(), port.protocol(), port.targetPort(), number, port.publishMode());
  }
}
