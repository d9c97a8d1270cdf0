package io.skep.agent.network;

import io.skep.agent.engine.HostAddresses;
import io.skep.agent.engine.OverlayNames;
import io.skep.agent.network.datapath.RoutingMesh.PublishedPort;
import io.skep.model.address.PublishScope;
import io.skep.model.spec.IpBlock;
import java.io.Closeable;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.SocketException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reserves the routing mesh's ports on this node by binding them, so that another program that
 * wants one gets a clear error. The sockets accept no connections, because DNAT comes first. A port
 * that another program already has, such as SSH's, stays with that program.
 */
final class PublishedPorts implements Closeable {
  private static final Logger LOG = LoggerFactory.getLogger(PublishedPorts.class);

  /** Up to this many occupied ports are retried on every call, and named in the log. */
  private static final int MAX_EAGER_RETRIES = 64;

  /** The minimum interval between retries if more ports are occupied. */
  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(10);

  /** How long spawning a child process may take; meanwhile the child holds our sockets. */
  private static final Duration SPAWN_DELAY = Duration.ofMillis(200);

  private final PortHolder holder = new PortHolder();
  private Set<PublishedPort> desired = Set.of();

  /** Each desired port's sockets, named PROTOCOL/PORT/ADDRESS; an empty address means all. */
  private Map<PublishedPort, List<String>> sockets = Map.of();

  /** Whether any port is limited to some addresses, so that the host's addresses matter. */
  private boolean addressLimited;

  private List<InetAddress> hostAddresses = List.of();
  private long lastAttemptNanos;
  private volatile Set<PublishedPort> occupiedByOthers = Set.of();

  /** Reserves exactly these ports, as far as they are free. */
  @SuppressWarnings("ReferenceEquality") // An equal copy only causes needless work.
  void reserve(Set<PublishedPort> ports) throws IOException {
    if (ports != desired) {
      addressLimited = ports.stream().anyMatch(PublishedPorts::isAddressLimited);
    }
    List<InetAddress> addresses = addressLimited ? readHostAddresses() : List.of();
    if (ports != desired || !addresses.equals(hostAddresses) || holder.hasChildDied()) {
      Set<Long> previouslyOwned = new HashSet<>();
      desired.stream().filter(this::owns).forEach(port -> previouslyOwned.add(port.number()));
      desired = Set.of(); // If the rest fails, the next call starts over.
      hostAddresses = addresses;
      sockets = sockets(ports, addresses);
      holder.retainOnly(socketNames(ports));
      tryBind(ports);
      if (occupiedByOthers.stream().anyMatch(port -> previouslyOwned.contains(port.number()))) {
        // A child that is being spawned may still hold a copy of a socket that was just closed.
        LockSupport.parkNanos(SPAWN_DELAY.toNanos());
        tryBind(occupiedByOthers);
      }
      desired = ports;
    } else if (occupiedByOthers.size() <= MAX_EAGER_RETRIES
        || System.nanoTime() - lastAttemptNanos > RETRY_INTERVAL.toNanos()) {
      tryBind(occupiedByOthers);
    }
  }

  private void tryBind(Collection<PublishedPort> ports) throws IOException {
    lastAttemptNanos = System.nanoTime();
    Set<String> names = socketNames(ports);
    Set<String> refused = holder.open(names, socketNames(occupiedByOthers));
    Set<PublishedPort> occupied = new LinkedHashSet<>();
    for (PublishedPort port : refused.isEmpty() ? List.<PublishedPort>of() : ports) {
      if (sockets.getOrDefault(port, List.of()).stream().anyMatch(refused::contains)) {
        occupied.add(port);
      }
    }
    Set<String> occupiedSockets = socketNames(occupied);
    if (occupiedSockets.size() > refused.size()) {
      // Releases the port on the remaining addresses, where the other program may want it too.
      Set<String> rest = socketNames(sockets.keySet());
      rest.removeAll(occupiedSockets);
      holder.retainOnly(rest);
    }
    occupied.stream()
        .filter(port -> !occupiedByOthers.contains(port))
        .limit(MAX_EAGER_RETRIES)
        .forEach(PublishedPorts::warn);
    occupiedByOthers = occupied;
  }

  private static void warn(PublishedPort port) {
    LOG.warn(
        "port {}/{} is used by another program on this node, which keeps it: the routing mesh"
            + " does not take connections to it {}",
        port.number(),
        port.protocol(),
        port.scope().equals(PublishScope.ANY) ? "here" : "at " + port.scope());
  }

  private Set<String> socketNames(Collection<PublishedPort> ports) {
    Set<String> names = new HashSet<>();
    ports.forEach(port -> names.addAll(sockets.getOrDefault(port, List.of())));
    return names;
  }

  private static boolean isAddressLimited(PublishedPort port) {
    return port.overlapsHostResolver() || !port.scope().equals(PublishScope.ANY);
  }

  private static Map<PublishedPort, List<String>> sockets(
      Set<PublishedPort> ports, List<InetAddress> hostAddresses) {
    Map<PublishScope, List<String>> byScope = new HashMap<>();
    Map<PublishedPort, List<String>> sockets = new LinkedHashMap<>();
    for (PublishedPort port : ports) {
      List<String> addresses;
      if (port.protocol().equals("sctp")) {
        addresses = List.of(); // Java has no sockets for SCTP.
      } else if (port.overlapsHostResolver()) {
        // Port 53: a wildcard socket would lock out DNS servers that listen on loopback only.
        addresses =
            addressesIn(
                port.scope(),
                hostAddresses.stream().filter(each -> !each.isLoopbackAddress()).toList());
      } else {
        addresses =
            byScope.computeIfAbsent(port.scope(), scope -> bindAddresses(scope, hostAddresses));
      }
      String prefix = port.protocol() + "/" + port.number() + "/";
      sockets.put(port, addresses.stream().map(address -> prefix + address).toList());
    }
    return sockets;
  }

  private static List<String> bindAddresses(PublishScope scope, List<InetAddress> hostAddresses) {
    if (scope.equals(PublishScope.ANY)) {
      return List.of("");
    }
    List<String> addresses = new ArrayList<>(HostAddresses.within(scope, hostAddresses));
    if (addresses.remove("::")) {
      // In Java, a socket on :: also covers IPv4, so each IPv6 address is bound separately.
      addresses.addAll(
          addressesIn(new PublishScope(List.of(PublishScope.ALL_IPV6)), hostAddresses));
    }
    return addresses;
  }

  private static List<String> addressesIn(PublishScope scope, List<InetAddress> addresses) {
    return addresses.stream()
        .filter(scope::contains)
        .map(address -> IpBlock.text(address.getAddress()))
        .distinct()
        .toList();
  }

  /** The host's addresses, except those of Skep's devices (vxm: mesh VXLAN) and name server. */
  private static List<InetAddress> readHostAddresses() {
    return HostAddresses.of(
            device -> !OverlayNames.isOverlayBridge(device) && !device.matches("vxm|skep.*"))
        .stream()
        .filter(address -> !address.getHostAddress().equals(OverlayNames.NAME_SERVER))
        .filter(address -> !(address instanceof Inet6Address) || isBindable(address))
        .toList();
  }

  /** An IPv6 address cannot be bound during duplicate address detection. */
  private static boolean isBindable(InetAddress address) {
    try {
      new DatagramSocket(0, address).close();
      return true;
    } catch (SocketException e) {
      return false;
    }
  }

  boolean owns(PublishedPort port) {
    return desired.contains(port) && !occupiedByOthers.contains(port);
  }

  Set<PublishedPort> occupiedByOthers() {
    return occupiedByOthers;
  }

  /** The ports that others occupy, except localhost:53, as in {@code 8080/tcp}. Thread-safe. */
  List<String> describeOccupied() {
    return occupiedByOthers.stream()
        .filter(port -> port.number() != PublishedPort.DNS_PORT || !port.equals(port.atLocalhost()))
        .map(port -> port.number() + "/" + port.protocol())
        .toList();
  }

  @Override
  public void close() throws IOException {
    desired = Set.of();
    occupiedByOthers = Set.of();
    holder.close();
  }
}
