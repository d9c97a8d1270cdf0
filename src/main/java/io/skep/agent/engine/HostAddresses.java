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

  /** Returns those of the devices with certain names, but for link-local IPv6 addresses. */
  public static List<InetAddress> of(Predicate<String> device) {
    try {
      return NetworkInterface.networkInterfaces()
          .filter(each -> device.test(each.getName()))
          .flatMap(NetworkInterface::inetAddresses)
          .filter(each -> !(each instanceof Inet6Address && each.isLinkLocalAddress()))
          .toList();
    } catch (SocketException e) {
      return List.of(); // No device has an address.
    }
  }

  /**
   * Returns the values of {@code HostIp} for a port in host mode; the empty one stands for all.
   *
   * @throws EngineException if this host has none of the addresses
   */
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

  /** Returns the addresses that a socket must be bound to, to take those of a scope. */
  public static List<String> within(PublishScope scope, List<InetAddress> own) {
    List<String> found = new ArrayList<>();
    for (String block : scope.blocks()) {
      Optional<String> single = PublishScope.single(block);
      if (block.endsWith("/0")) {
        if (block.equals(PublishScope.ALL) || OverlayNames.hasIpv6()) {
          found.add(block.substring(0, block.indexOf('/')));
        }
      } else if (single.isPresent() && block.startsWith("127.")) {
        found.add(single.get()); // The host has all of these, though it names only one.
      } else {
        own.stream()
            .filter(new PublishScope(List.of(block))::contains)
            .map(address -> IpBlock.text(address.getAddress()))
            .distinct()
            .forEach(found::add);
      }
    }
    return found;
  }
}
