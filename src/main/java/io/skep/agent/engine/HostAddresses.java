package io.skep.agent.engine;

import io.skep.model.address.PublishScope;
import io.skep.model.spec.IpBlock;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** The addresses of this host on which ports can be published. */
public final class HostAddresses {
  private HostAddresses() {}

  /** Returns the addresses of the interfaces whose names match, except link-local IPv6 ones. */
  public static List<InetAddress> of(Predicate<String> interfaceFilter) {
    try {
      return NetworkInterface.networkInterfaces()
          .filter(each -> interfaceFilter.test(each.getName()))
          .flatMap(NetworkInterface::inetAddresses)
          .filter(each -> !(each instanceof Inet6Address && each.isLinkLocalAddress()))
          .toList();
    } catch (SocketException e) {
      return List.of(); // No interface has an address.
    }
  }

  /** Returns a host-mode port's {@code HostIp} values; "" means all. Throws if there is none. */
  public static List<String> bindings(PublishScope scope) {
    if (scope.equals(PublishScope.ANY)) {
      return List.of("");
    }
    List<String> found = within(scope, of(device -> true));
    if (found.isEmpty()) {
      throw EngineException.refused("this node has no address within " + scope + " to publish on");
    }
    return found;
  }

  /** Returns the addresses to bind in order to listen on all host addresses in a scope. */
  public static List<String> within(PublishScope scope, List<InetAddress> hostAddresses) {
    List<String> found = new ArrayList<>();
    for (String block : scope.cidrs()) {
      Optional<String> single = PublishScope.singleAddress(block);
      if (block.endsWith("/0")) {
        if (block.equals(PublishScope.ALL_IPV4) || OverlayNames.hasIpv6()) {
          found.add(block.substring(0, block.indexOf('/')));
        }
      } else if (single.isPresent() && block.startsWith("127.")) {
        found.add(single.get()); // Every 127.x address is local, though only one is listed.
      } else {
        hostAddresses.stream()
            .filter(new PublishScope(List.of(block))::contains)
            .map(address -> IpBlock.text(address.getAddress()))
            .distinct()
            .forEach(found::add);
      }
    }
    return found;
  }
}
