package io.skep.agent.network;

import io.skep.agent.engine.HostIpv6;
import io.skep.agent.engine.NetworkEngine;
import io.skep.agent.engine.NetworkedContainer;
import io.skep.agent.engine.OverlayNames;
import io.skep.agent.engine.PacketSizes;
import io.skep.agent.netlink.Address;
import io.skep.agent.netlink.LinkChanges;
import io.skep.agent.netlink.Links;
import io.skep.agent.netlink.Links.Link;
import io.skep.agent.netlink.Netlink;
import io.skep.agent.netlink.Route;
import io.skep.agent.netlink.RoutingRule;
import io.skep.model.spec.IpBlock;
import io.skep.protocol.OverlayNetwork;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sets the MAC addresses, MTUs and routes that the engine leaves wrong in a new container.
 *
 * @param overlays the MTU for each of its IPv4 addresses in overlay networks; 0 if unknown
 * @param deadEnds gateways whose default route must go; older engines add one even to a container
 *     that has only internal networks
 * @param outer its IPv4 address in a bridge of the routing mesh; empty for none
 * @param router the host's address in that bridge, if the container also has overlay networks.
 *     Replies are routed there, as a client of a published port may have an overlay's address.
 * @param outer6 the IPv6 address to add in that bridge; empty for none. The engine does not assign
 *     it, because enabling IPv6 there would make the host a router.
 * @param outbound whether the container gets an IPv6 default route
 */
record ContainerInterfaces(
    Map<String, Integer> overlays,
    Set<String> deadEnds,
    String outer,
    String router,
    String outer6,
    boolean outbound) {
  private static final Logger LOG = LoggerFactory.getLogger(ContainerInterfaces.class);

  /** The routing table for replies through the bridge; high, as programs use low numbers. */
  private static final int REPLIES = 21_355;

  /** The last priority before the main table, so that the container's own rules come first. */
  private static final int PREFERENCE = 32_765;

  /** Lower than the metric of the engine's default route, so it wins. */
  private static final int METRIC6 = 512;

  static ContainerInterfaces of(
      NetworkedContainer container, NetworkState state, PacketSizes sizes, Links host) {
    String outer = container.addresses().getOrDefault(NetworkEngine.MESH, "");
    Map<String, Integer> overlays = new HashMap<>();
    Set<String> deadEnds = new HashSet<>();
    for (String id : Overlays.of(container)) {
      OverlayNetwork network = state.networks().get(id);
      overlays.put(
          container.addresses().getOrDefault(id, ""), network == null ? 0 : sizes.inside(network));
      if (outer.isEmpty() && network != null && !Gateways.isOnHost(network, host)) {
        deadEnds.add(OverlayNames.gateway(network));
      }
    }
    boolean outbound =
        container.addresses6().keySet().stream()
            .map(state.networks()::get)
            .anyMatch(network -> network != null && !network.internal());
    String outer6 = container.addresses6().getOrDefault(NetworkEngine.MESH, "");
    boolean needsIpv6 =
        !outer.isEmpty()
            && (outbound || state.publishes(container.task()))
            && MeshAddresses.BRIDGES.stream()
                .map(bridge -> OverlayNames.meshAddress6(MeshIpv6.subnet(bridge), outer))
                .anyMatch(outer6::equals);
    String router = outer.isEmpty() || overlays.isEmpty() ? "" : router(outer, host);
    return new ContainerInterfaces(
        overlays, deadEnds, outer, router, needsIpv6 ? outer6 : "", outbound);
  }

  private static String router(String address, Links host) {
    return MeshAddresses.BRIDGES.stream()
        .flatMap(name -> host.named(name).stream())
        .flatMap(bridge -> bridge.addresses().stream())
        .filter(own -> IpBlock.overlap(own.toString(), address + "/32"))
        .map(Address::bare)
        .findFirst()
        .orElse("");
  }

  /** Idempotent. Only logs errors, as the container may have ended or have its own routes. */
  void apply(long pid) {
    Repairs steps = new Repairs();
    try (Netlink kernel = Netlink.open(pid, Netlink.ROUTE)) {
      Links devices = Links.read(kernel);
      for (String address : overlays.keySet()) {
        devices
            .with(address)
            .ifPresent(
                device -> steps.attempt(address, () -> overlay(kernel, pid, device, address)));
      }
      Link device = outer.isEmpty() ? null : devices.with(outer).orElse(null);
      if (device != null && !router.isEmpty()) {
        steps.attempt(outer, () -> replies(kernel, device, outer, router));
      }
      if (device != null && !outer6.isEmpty()) {
        steps.attempt(outer6, () -> ipv6(kernel, pid, device));
      }
      if (!overlays.isEmpty()) {
        steps.attempt("half-closed connections", () -> HalfClosed.keepIn(pid));
      }
      for (String gateway : deadEnds) {
        kernel.remove(Route.of(Route.MAIN, Address.any(false), 0, gateway).deletion());
      }
    } catch (IOException e) {
      steps.failed(e.toString());
    }
    if (!steps.errors().isEmpty()) {
      LOG.debug("the devices beside process {} stay as they are: {}", pid, steps.errors());
    }
  }

  private void overlay(Netlink kernel, long pid, Link device, String address) throws IOException {
    if (!device.mac().equals(OverlayNames.mac(address))) {
      // Engine 28 picks a random MAC unless one was given when the container was created. Peers may
      // have learned that MAC, so the kernel is told to announce the change.
      Repairs announce = new Repairs(); // Ignores errors, as on a host without IPv6.
      for (String setting :
          List.of(
              "/proc/sys/net/ipv4/conf/" + device.name() + "/arp_notify",
              HostIpv6.parameter(device.name(), "ndisc_notify"))) {
        announce.attempt(setting, () -> new KernelSetting(setting, "1").writeIn(pid));
      }
      kernel.change(LinkChanges.mac(device.index(), OverlayNames.mac(address)));
    }
    int mtu = overlays.getOrDefault(address, 0);
    if (mtu == 0 || device.mtu() == mtu) {
      return;
    }
    try (Netlink host = Netlink.open(0, Netlink.ROUTE)) {
      // If the host's end already has the MTU, the container has changed its own on purpose.
      Optional<Link> port = Links.read(host).numbered(device.peer());
      if (port.filter(end -> end.peer() == device.index() && end.mtu() != mtu).isPresent()) {
        kernel.change(LinkChanges.mtu(device.index(), mtu));
        host.change(LinkChanges.mtu(device.peer(), mtu));
      }
    }
  }

  private void ipv6(Netlink kernel, long pid, Link device) throws IOException {
    new KernelSetting(HostIpv6.parameter(device.name(), "accept_ra"), "0").writeIn(pid);
    new KernelSetting(HostIpv6.parameter(device.name(), "disable_ipv6"), "0").writeIn(pid);
    kernel.change(LinkChanges.addAddress(device.index(), Address.of(outer6 + "/64")));
    String host = IpBlock.text(IpBlock.plus(IpBlock.first(outer6 + "/64"), 1));
    if (outbound) {
      kernel.change(
          new Route(
                  Route.Kind.ORDINARY,
                  Route.MAIN,
                  Address.any(true),
                  device.index(),
                  host,
                  METRIC6,
                  0)
              .addition());
    }
    replies(kernel, device, outer6, host);
  }

  private static void replies(Netlink kernel, Link device, String address, String router)
      throws IOException {
    Address own = Address.of(address);
    kernel.change(Route.of(REPLIES, Address.any(own.isIpv6()), device.index(), router).addition());
    // The kernel stores a path MTU in one route, and an unbound socket looks in the main table. So
    // the main table is tried first, but only for routes through this device's group.
    kernel.change(LinkChanges.group(device.index(), REPLIES));
    List<RoutingRule> present = RoutingRule.read(kernel);
    for (RoutingRule rule :
        List.of(
            RoutingRule.from(PREFERENCE - 1, own, Route.MAIN).overGroupedDevices(),
            RoutingRule.from(PREFERENCE, own, REPLIES))) {
      if (!present.contains(rule)) {
        kernel.change(rule.addition());
      }
    }
  }
}
