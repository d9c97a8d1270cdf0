package io.skep.agent.network;

import io.skep.agent.engine.HostAddresses;
import io.skep.agent.engine.OverlayNames;
import io.skep.agent.network.Mesh.PublishedPort;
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
  private static final int FEW = 64;

  /** The minimum interval between retries if more ports are occupied. */
  private static final Duration RETRY = Duration.ofSeconds(10);

  /** How long this process may need to spawn a child. */
  private static final Duration SPAWNING = Duration.ofMillis(200);

  private final PortHolder holder = new PortHolder();
  private Set<PublishedPort> wanted = Set.of();

  /** The {@link PortSockets} names for each desired port. */
  private Map<PublishedPort, List<String>> sockets = Map.of();

  /** Whether any port is limited to some addresses, so that the host's addresses matter. */
  private boolean limited;

  private List<InetAddress> own = List.of();
  private long tried;
  private volatile Set<PublishedPort> taken = Set.of();

  /** Reserves exactly these ports, as far as they are free. */
  @SuppressWarnings("ReferenceEquality") // An equal copy only costs more time.
  void hold(Set<PublishedPort> ports) throws IOException {
    if (ports != wanted) {
      limited = ports.stream().anyMatch(PublishedPorts::isLimited);
    }
    List<InetAddress> addresses = limited ? addresses() : List.of();
    if (ports != wanted || !addresses.equals(own) || holder.hasLost()) {
      Set<Long> had = new HashSet<>();
      wanted.stream().filter(this::has).forEach(port -> had.add(port.number()));
      wanted = Set.of(); // If the rest fails, the next call starts over.
      own = addresses;
      sockets = sockets(ports, addresses);
      holder.keep(names(ports));
      take(ports);
      if (taken.stream().anyMatch(port -> had.contains(port.number()))) {
        // A child that is being spawned may still hold a copy of a socket that was just closed.
        LockSupport.parkNanos(SPAWNING.toNanos());
        take(taken);
      }
      wanted = ports;
    } else if (taken.size() <= FEW || System.nanoTime() - tried > RETRY.toNanos()) {
      take(taken);
    }
  }

  private void take(Collection<PublishedPort> ports) throws IOException {
    tried = System.nanoTime();
    Set<String> names = names(ports);
    Set<String> refused = holder.open(names, names(taken));
    Set<PublishedPort> lost = new LinkedHashSet<>();
    for (PublishedPort port : refused.isEmpty() ? List.<PublishedPort>of() : ports) {
      if (sockets.getOrDefault(port, List.of()).stream().anyMatch(refused::contains)) {
        lost.add(port);
      }
    }
    Set<String> ofLost = names(lost);
    if (ofLost.size() > refused.size()) {
      // Releases the port on the remaining addresses, where the other program may want it too.
      Set<String> rest = names(sockets.keySet());
      rest.removeAll(ofLost);
      holder.keep(rest);
    }
    lost.stream().filter(port -> !taken.contains(port)).limit(FEW).forEach(PublishedPorts::warn);
    taken = lost;
  }

  private static void warn(PublishedPort port) {
    LOG.warn(
        "port {}/{} is used by another program on this node, which keeps it: the routing mesh"
            + " does not take connections to it {}",
        port.number(),
        port.protocol(),
        port.scope().equals(PublishScope.ANY) ? "here" : "at " + port.scope());
  }

  private Set<String> names(Collection<PublishedPort> ports) {
    Set<String> names = new HashSet<>();
    ports.forEach(port -> names.addAll(sockets.getOrDefault(port, List.of())));
    return names;
  }

  private static boolean isLimited(PublishedPort port) {
    return port.isBesideResolver() || !port.scope().equals(PublishScope.ANY);
  }

  private static Map<PublishedPort, List<String>> sockets(
      Set<PublishedPort> ports, List<InetAddress> own) {
    Map<PublishScope, List<String>> ofScope = new HashMap<>();
    Map<PublishedPort, List<String>> sockets = new LinkedHashMap<>();
    for (PublishedPort port : ports) {
      List<String> addresses;
      if (port.protocol().equals("sctp")) {
        addresses = List.of(); // Java has no sockets for SCTP.
      } else if (port.isBesideResolver()) {
        // A wildcard socket would lock out DNS servers that listen on loopback only.
        addresses =
            texts(port.scope(), own.stream().filter(each -> !each.isLoopbackAddress()).toList());
      } else {
        addresses = ofScope.computeIfAbsent(port.scope(), scope -> bindings(scope, own));
      }
      String start = port.protocol() + "/" + port.number() + "/";
      sockets.put(port, addresses.stream().map(address -> start + address).toList());
    }
    return sockets;
  }

  private static List<String> bindings(PublishScope scope, List<InetAddress> own) {
    if (scope.equals(PublishScope.ANY)) {
      return List.of("");
    }
    List<String> addresses = new ArrayList<>(HostAddresses.within(scope, own));
    if (addresses.remove("::")) {
      // In Java, a socket on :: also covers IPv4, so each IPv6 address is bound separately.
      addresses.addAll(texts(new PublishScope(List.of(PublishScope.ALL6)), own));
    }
    return addresses;
  }

  private static List<String> texts(PublishScope scope, List<InetAddress> addresses) {
    return addresses.stream()
        .filter(scope::contains)
        .map(address -> IpBlock.text(address.getAddress()))
        .distinct()
        .toList();
  }

  /** The host's addresses, except those of Skep's own devices and name server. */
  private static List<InetAddress> addresses() {
    return HostAddresses.of(
            device -> !OverlayNames.isOverlay(device) && !device.matches("vxm|skep.*"))
        .stream()
        .filter(address -> !address.getHostAddress().equals(OverlayNames.NAME_SERVER))
        .filter(address -> !(address instanceof Inet6Address) || isUsable(address))
        .toList();
  }

  /** An IPv6 address cannot be bound during duplicate address detection. */
  private static boolean isUsable(InetAddress address) {
    try {
      new DatagramSocket(0, address).close();
      return true;
    } catch (SocketException e) {
      return false;
    }
  }

  /** Whether the routing mesh owns the port on this node. */
  boolean has(PublishedPort port) {
    return wanted.contains(port) && !taken.contains(port);
  }

  Set<PublishedPort> taken() {
    return taken;
  }

  /** The published ports that other programs occupy, as in {@code 8080/tcp}. Thread-safe. */
  List<String> heldByOthers() {
    return taken.stream()
        .filter(port -> port.number() != PublishedPort.NAMES || !port.equals(port.atLocalhost()))
        .map(port -> port.number() + "/" + port.protocol())
        .toList();
  }

  @Override
  public void close() throws IOException {
    wanted = Set.of();
    taken = Set.of();
    holder.close();
  }
}
