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
 * Occupies the ports of the routing mesh on this node, so that another program which wants one gets
 * a clear error. The sockets take no connections: the kernel's rules pass them on before. A port
 * that another program has already, such as that of SSH, stays with it.
 */
final class PublishedPorts implements Closeable {
  private static final Logger LOG = LoggerFactory.getLogger(PublishedPorts.class);

  /** So many ports of other programs are tried again each time, and are named in the log. */
  private static final int FEW = 64;

  /** The least pause between attempts at more of them. */
  private static final Duration RETRY = Duration.ofSeconds(10);

  /** How long this process may need to start a program. */
  private static final Duration SPAWNING = Duration.ofMillis(200);

  private final PortHolder holder = new PortHolder();
  private Set<PublishedPort> wanted = Set.of();

  /** The names of the sockets of each wanted port. */
  private Map<PublishedPort, List<String>> sockets = Map.of();

  /** Whether the sockets depend on the host's addresses, and what these were. */
  private boolean limited;

  private List<InetAddress> own = List.of();
  private long tried;
  private volatile Set<PublishedPort> taken = Set.of();

  /** Occupies exactly these ports, as far as they are free. */
  @SuppressWarnings("ReferenceEquality") // Equal sets that are not the same only cost more time.
  void hold(Set<PublishedPort> ports) throws IOException {
    if (ports != wanted) {
      limited = ports.stream().anyMatch(PublishedPorts::isLimited);
    }
    List<InetAddress> addresses = limited ? addresses() : List.of();
    if (ports != wanted || !addresses.equals(own) || holder.hasLost()) {
      Set<Long> had = new HashSet<>();
      wanted.stream().filter(this::has).forEach(port -> had.add(port.number()));
      wanted = Set.of(); // If the rest fails, the next call begins anew.
      own = addresses;
      sockets = sockets(ports, addresses);
      holder.keep(names(ports));
      take(ports);
      if (taken.stream().anyMatch(port -> had.contains(port.number()))) {
        // A program that is just being started keeps a copy of the socket that was closed.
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
      // The other program may want the port on the remaining addresses too.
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
        // A socket for all addresses would keep out the name servers that serve this host only.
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
      // In Java, a socket for all IPv6 addresses takes those of IPv4 too.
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

  /** The host's addresses, without those at which this node answers names and other nodes. */
  private static List<InetAddress> addresses() {
    return HostAddresses.of(
            device -> !OverlayNames.isOverlay(device) && !device.matches("vxm|skep.*"))
        .stream()
        .filter(address -> !address.getHostAddress().equals(OverlayNames.NAME_SERVER))
        .filter(address -> !(address instanceof Inet6Address) || isUsable(address))
        .toList();
  }

  /** An IPv6 address is not, while the kernel checks that no other host has it. */
  private static boolean isUsable(InetAddress address) {
    try {
      new DatagramSocket(0, address).close();
      return true;
    } catch (SocketException e) {
      return false;
    }
  }

  /** Whether the port belongs to the routing mesh on this node. */
  boolean has(PublishedPort port) {
    return wanted.contains(port) && !taken.contains(port);
  }

  /** The published ports that other programs keep. */
  Set<PublishedPort> taken() {
    return taken;
  }

  /** Names the published ports that other programs keep, as in {@code 8080/tcp}. Thread-safe. */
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
