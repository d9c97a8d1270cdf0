package io.skep.agent.network.datapath;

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
import io.skep.agent.network.state.NetworkState;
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
 * @param overlayMtus the MTU for each of its IPv4 addresses in overlay networks; 0 if unknown
 * @param unusableGateways gateways whose default route must go; older engines add one even to a
 *     container that has only internal networks
 * @param meshAddress its IPv4 address in a bridge of the routing mesh; empty for none
 * @param router the host's address in that bridge, if the container also has overlay networks.
 *     Replies are routed there, as a client of a published port may have an overlay's address.
 * @param meshAddress6 the IPv6 address to add in that bridge; empty for none. The engine does not
 *     assign it, because enabling IPv6 there would make the host a router.
 * @param ipv6Outbound whether the container gets an IPv6 default route
 */
public record ContainerInterfaces(
    Map<String, Integer> overlayMtus,
    Set<String> unusableGateways,
    String meshAddress,
    String router,
    String meshAddress6,
    boolean ipv6Outbound) {
  private static final Logger LOG = LoggerFactory.getLogger(ContainerInterfaces.class);

  /** The routing table for replies through the bridge; high, as programs use low numbers. */
  private static final int REPLY_TABLE = 21_355;

  /** The last priority before the main table, so that the container's own rules come first. */
  private static final int RULE_PRIORITY = 32_765;

  /** Lower than the metric of the engine's default route, so it wins. */
  private static final int IPV6_ROUTE_METRIC = 512;

  static ContainerInterfaces of(
      NetworkedContainer container, NetworkState state, PacketSizes sizes, Links host) {
    String meshAddress = container.addresses().getOrDefault(NetworkEngine.MESH_NETWORK_ID, "");
    Map<String, Integer> overlayMtus = new HashMap<>();
    Set<String> unusableGateways = new HashSet<>();
    for (String id : Overlays.networkIds(container)) {
      OverlayNetwork network = state.networks().get(id);
      overlayMtus.put(
          container.addresses().getOrDefault(id, ""),
          network == null ? 0 : sizes.containerMtu(network));
      if (meshAddress.isEmpty() && network != null && !Gateways.isOnHost(network, host)) {
        unusableGateways.add(OverlayNames.gateway(network));
      }
    }
    boolean ipv6Outbound =
        container.addresses6().keySet().stream()
            .map(state.networks()::get)
            .anyMatch(network -> network != null && !network.internal());
    String meshAddress6 = container.addresses6().getOrDefault(NetworkEngine.MESH_NETWORK_ID, "");
    boolean needsIpv6 =
        !meshAddress.isEmpty()
            && (ipv6Outbound || state.publishesPorts(container.task()))
            && MeshAddresses.BRIDGES.stream()
                .map(bridge -> OverlayNames.meshAddress6(MeshIpv6.subnet(bridge), meshAddress))
                .anyMatch(meshAddress6::equals);
    String router =
        meshAddress.isEmpty() || overlayMtus.isEmpty()
            ? ""
            : hostAddressInBridge(meshAddress, host);
    return new ContainerInterfaces(
        overlayMtus,
        unusableGateways,
        meshAddress,
        router,
        needsIpv6 ? meshAddress6 : "",
        ipv6Outbound);
  }

  private static String hostAddressInBridge(String address, Links host) {
    return MeshAddresses.BRIDGES.stream()
        .flatMap(name -> host.named(name).stream())
        .flatMap(bridge -> bridge.addresses().stream())
        .filter(own -> IpBlock.overlap(own.toString(), address + "/32"))
        .map(Address::withoutPrefix)
        .findFirst()
        .orElse("");
  }

  /** Idempotent. Only logs errors, as the container may have ended or have its own routes. */
  public void apply(long pid) {
    Repairs steps = new Repairs(); // collects errors, so that all steps are tried
    try (Netlink kernel = Netlink.open(pid, Netlink.NETLINK_ROUTE)) {
      Links devices = Links.read(kernel);
      for (String address : overlayMtus.keySet()) {
        devices
            .withAddress(address)
            .ifPresent(
                device ->
                    steps.applyUnlogged(
                        address, () -> configureOverlay(kernel, pid, device, address)));
      }
      Link device = meshAddress.isEmpty() ? null : devices.withAddress(meshAddress).orElse(null);
      if (device != null && !router.isEmpty()) {
        steps.applyUnlogged(meshAddress, () -> routeReplies(kernel, device, meshAddress, router));
      }
      if (device != null && !meshAddress6.isEmpty()) {
        steps.applyUnlogged(meshAddress6, () -> configureIpv6(kernel, pid, device));
      }
      if (!overlayMtus.isEmpty()) {
        steps.applyUnlogged("half-closed connections", () -> HalfClosedTimeout.extendIn(pid));
      }
      for (String gateway : unusableGateways) {
        kernel.remove(
            Route.of(Route.RT_TABLE_MAIN, Address.any(false), 0, gateway).deleteRequest());
      }
    } catch (IOException e) {
      steps.recordError(e.toString());
    }
    if (!steps.errors().isEmpty()) {
      LOG.debug(
          "cannot configure the devices in the namespace of process {}: {}", pid, steps.errors());
    }
  }

  private void configureOverlay(Netlink kernel, long pid, Link device, String address)
      throws IOException {
    if (!device.mac().equals(OverlayNames.mac(address))) {
      // Docker Engine 28 picks a random MAC unless one was given when the container was created.
      // Peers may have learned that MAC, so the kernel is told to announce the change.
      Repairs announce = new Repairs(); // Ignores errors, as on a host without IPv6.
      for (String setting :
          List.of(
              "/proc/sys/net/ipv4/conf/" + device.name() + "/arp_notify",
              HostIpv6.sysctlPath(device.name(), "ndisc_notify"))) {
        announce.applyUnlogged(setting, () -> new Sysctl(setting, "1").writeInNamespaceOf(pid));
      }
      kernel.change(LinkChanges.setMac(device.index(), OverlayNames.mac(address)));
    }
    int mtu = overlayMtus.getOrDefault(address, 0);
    if (mtu == 0 || device.mtu() == mtu) {
      return;
    }
    try (Netlink host = Netlink.open(0, Netlink.NETLINK_ROUTE)) {
      // If the host's end already has the MTU, the container has changed its own on purpose.
      Optional<Link> port = Links.read(host).withIndex(device.peer());
      if (port.filter(end -> end.peer() == device.index() && end.mtu() != mtu).isPresent()) {
        kernel.change(LinkChanges.setMtu(device.index(), mtu));
        host.change(LinkChanges.setMtu(device.peer(), mtu));
      }
    }
  }

  private void configureIpv6(Netlink kernel, long pid, Link device) throws IOException {
    new Sysctl(HostIpv6.sysctlPath(device.name(), "accept_ra"), "0").writeInNamespaceOf(pid);
    new Sysctl(HostIpv6.sysctlPath(device.name(), "disable_ipv6"), "0").writeInNamespaceOf(pid);
    kernel.change(LinkChanges.addAddress(device.index(), Address.of(meshAddress6 + "/64")));
    String host = IpBlock.text(IpBlock.plus(IpBlock.firstAddress(meshAddress6 + "/64"), 1));
    if (ipv6Outbound) {
      kernel.change(
          new Route(
                  Route.Kind.ORDINARY,
                  Route.RT_TABLE_MAIN,
                  Address.any(true),
                  device.index(),
                  host,
                  IPV6_ROUTE_METRIC,
                  0)
              .addRequest());
    }
    routeReplies(kernel, device, meshAddress6, host);
  }

  private static void routeReplies(Netlink kernel, Link device, String address, String router)
      throws IOException {
    Address own = Address.of(address);
    kernel.change(
        Route.of(REPLY_TABLE, Address.any(own.isIpv6()), device.index(), router).addRequest());
    // The kernel stores a path MTU in one route, and an unbound socket looks in the main table. So
    // the main table is tried first, but only for routes via this device, marked by a group.
    kernel.change(LinkChanges.setGroup(device.index(), REPLY_TABLE));
    List<RoutingRule> existing = RoutingRule.read(kernel);
    for (RoutingRule rule :
        List.of(
            RoutingRule.forSource(RULE_PRIORITY - 1, own, Route.RT_TABLE_MAIN).onlyGroupedDevices(),
            RoutingRule.forSource(RULE_PRIORITY, own, REPLY_TABLE))) {
      if (!existing.contains(rule)) {
        kernel.change(rule.addRequest());
      }
    }
  }
}
