package io.skep.agent.network.probe;

import io.skep.agent.engine.OverlayNames;
import io.skep.agent.netlink.Address;
import io.skep.agent.netlink.Links;
import io.skep.agent.netlink.Links.Link;
import io.skep.agent.netlink.Route;
import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** A host's network devices, oldest first, and the name of its default route's device (or ""). */
public record HostDevices(List<Device> all, String uplink) {
  /** A router may have a million routes, but a default route is listed early. */
  private static final int MAX_ROUTES = 20_000;

  /**
   * A network device, with its addresses of global scope in CIDR notation. It is connected if it
   * has a carrier; a bridge has one if a container is attached.
   */
  public record Device(String name, boolean connected, List<String> addresses) {
    Optional<String> firstCidr(boolean ipv6) {
      return addresses.stream().filter(each -> each.contains(":") == ipv6).findFirst();
    }

    Optional<String> firstAddress(boolean ipv6) {
      return firstCidr(ipv6).map(HostDevices::withoutPrefix);
    }
  }

  /** Reads the devices of this thread's network namespace, which {@code Links} calls PID 0. */
  public static HostDevices read() throws IOException {
    Links links = Links.read(0);
    List<Device> all = new ArrayList<>();
    for (Link link :
        links.byName().values().stream().sorted(Comparator.comparingInt(Link::index)).toList()) {
      List<String> addresses =
          link.addresses().stream()
              .filter(each -> !each.ip().isLoopbackAddress())
              .filter(each -> !each.isIpv6() || !each.ip().isLinkLocalAddress())
              .map(Address::toString)
              .toList();
      all.add(new Device(link.name(), link.hasCarrier(), addresses));
    }
    return new HostDevices(all, defaultRouteDevice(links).map(Link::name).orElse(""));
  }

  /**
   * Returns the device through which the host sends from an address. That is the device of the
   * default route if the host is behind NAT, or has put the address on {@code lo}.
   */
  public static Optional<Link> egressDevice(String address) throws IOException {
    Links links = Links.read(0);
    Optional<Link> owner =
        FirewallSources.canonicalAddress(address)
            .flatMap(links::withAddress)
            .filter(link -> !link.name().equals("lo"));
    return owner.isPresent() || address.startsWith("127.") ? owner : defaultRouteDevice(links);
  }

  private static Optional<Link> defaultRouteDevice(Links links) throws IOException {
    return Route.readUpTo(MAX_ROUTES).stream()
        .filter(route -> route.table() == Route.RT_TABLE_MAIN && route.to().prefixLength() == 0)
        .findFirst()
        .flatMap(route -> links.withIndex(route.device()));
  }

  public Optional<Device> named(String name) {
    return all.stream().filter(each -> each.name().equals(name)).findFirst();
  }

  Optional<Device> withAddress(String address) {
    InetAddress ip = InetAddress.ofLiteral(address);
    return all.stream()
        .filter(
            each ->
                each.addresses().stream()
                    .anyMatch(cidr -> InetAddress.ofLiteral(withoutPrefix(cidr)).equals(ip)))
        .findFirst();
  }

  List<Device> overlayBridges() {
    return all.stream().filter(each -> OverlayNames.isOverlayBridge(each.name())).toList();
  }

  static String withoutPrefix(String cidr) {
    return cidr.split("/", 2)[0];
  }
}
