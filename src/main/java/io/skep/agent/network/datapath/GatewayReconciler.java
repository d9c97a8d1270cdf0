package io.skep.agent.network.datapath;

import io.skep.agent.engine.HostIpv6;
import io.skep.agent.engine.OverlayNames;
import io.skep.agent.engine.PacketSizes;
import io.skep.agent.netlink.Address;
import io.skep.agent.netlink.LinkChanges;
import io.skep.agent.netlink.LinkChanges.NewLink;
import io.skep.agent.netlink.Links;
import io.skep.agent.netlink.Links.Link;
import io.skep.agent.netlink.Netlink;
import io.skep.agent.netlink.NetlinkRequest;
import io.skep.agent.network.state.NetworkState;
import io.skep.model.spec.NetworkSpec.IpamPool;
import io.skep.protocol.OverlayNetwork;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Connects the {@link GatewayNamespace}, which has the overlay networks' gateway addresses, to each
 * network's bridge with a veth pair. Keeps the host from answering ARP or IPv6 on these bridges.
 */
public final class GatewayReconciler {
  /** 30 days, as a bridge learns no MACs from frames that nftables rules forward past it. */
  private static final int BRIDGE_AGEING_CENTISECONDS = 30 * 24 * 3600 * 100;

  /** No ICMP rate limits: redirects, though dropped, would use up the quota for rejections. */
  private static final List<Sysctl> ROUTER_SYSCTLS =
      List.of(
          new Sysctl("/proc/sys/net/ipv4/ip_forward", "1"),
          new Sysctl("/proc/sys/net/ipv4/icmp_ratelimit", "0"),
          new Sysctl(Sysctl.ipv4File("all", "rp_filter"), "0"),
          new Sysctl(Sysctl.ipv4File("default", "rp_filter"), "0"),
          new Sysctl(HostIpv6.sysctlPath("all", "forwarding"), "1"),
          new Sysctl("/proc/sys/net/ipv6/icmp/ratelimit", "0"));

  private final Netlink hostNetlink;
  private final Netlink gatewayNetlink;
  private final long gatewayPid;
  private final Repairs repairs;

  private GatewayReconciler(
      Netlink hostNetlink, Netlink gatewayNetlink, long gatewayPid, Repairs repairs) {
    this.hostNetlink = hostNetlink;
    this.gatewayNetlink = gatewayNetlink;
    this.gatewayPid = gatewayPid;
    this.repairs = repairs;
  }

  /** Returns the differences that it repaired; throws {@link IllegalStateException} on failure. */
  public static List<String> reconcile(Gateways desired, PacketSizes sizes, Links host)
      throws IOException {
    Repairs first = attempt(desired, sizes, host);
    // Retries once with a new list of the host's devices, as the engine may have removed a bridge.
    String errors = first.errors().isEmpty() ? "" : attempt(desired, sizes, Links.read(0)).errors();
    if (!errors.isEmpty()) {
      throw new IllegalStateException(errors);
    }
    return first.differences();
  }

  public static void removeAll(Links host) throws IOException {
    var _ = reconcile(Gateways.NONE, NetworkState.NONE.packetSizes(), host);
  }

  private static Repairs attempt(Gateways desired, PacketSizes sizes, Links host)
      throws IOException {
    Repairs repairs = new Repairs();
    try (Netlink hostNetlink = Netlink.open(0, Netlink.NETLINK_ROUTE); // PID 0: the host
        Netlink gatewayNetlink = Netlink.open(desired.pid(), Netlink.NETLINK_ROUTE)) {
      GatewayReconciler reconciler =
          new GatewayReconciler(hostNetlink, gatewayNetlink, desired.pid(), repairs);
      // PID 0: there is no gateway namespace
      Links gatewayLinks = desired.pid() == 0 ? Links.NONE : Links.read(gatewayNetlink);
      Set<String> ports = new HashSet<>();
      for (OverlayNetwork network : desired.networks()) {
        ports.add(Gateways.vethName(network));
        host.named(OverlayNames.bridgeDevice(network.vxlan()))
            .ifPresent(
                bridge ->
                    repairs.applyUnlogged(
                        "the gateway in " + bridge.name(),
                        () ->
                            reconciler.reconcileNetwork(
                                network, sizes.containerMtu(network), bridge, host, gatewayLinks)));
      }
      for (Link device : host.byName().values()) {
        if (Gateways.isVethName(device.name()) && !ports.contains(device.name())) {
          repairs.repair(
              device.name() + " is not needed",
              () -> hostNetlink.remove(LinkChanges.delete(device.index())));
        }
      }
    }
    return repairs;
  }

  private void reconcileNetwork(
      OverlayNetwork network, int mtu, Link bridge, Links host, Links gatewayLinks)
      throws IOException {
    disableArpAndIpv6(bridge);
    String port = Gateways.vethName(network);

    Link hostEnd = host.named(port).orElse(null);
    Link gatewayEnd = gatewayLinks.named(bridge.name()).orElse(null);
    if (hostEnd == null || gatewayEnd == null || gatewayEnd.peer() != hostEnd.index()) {
      repairs.recordDifference(port + " is missing");
      if (hostEnd != null) {
        hostNetlink.remove(LinkChanges.delete(hostEnd.index()));
      }
      create(
          new NewLink(port, "", mtu, 0),
          new NewLink(bridge.name(), Gateways.mac(network), mtu, gatewayPid));
      hostEnd = Links.read(hostNetlink).named(port).orElseThrow(IOException::new);
      gatewayEnd = Links.read(gatewayNetlink).named(bridge.name()).orElseThrow(IOException::new);
    }
    if (hostEnd.master() != bridge.index()) {
      NetlinkRequest attach = LinkChanges.setMaster(hostEnd.index(), bridge.index());
      repairs.repair(port + " is not in " + bridge.name(), () -> hostNetlink.change(attach));
    }
    VxlanReconciler.repairLink(hostNetlink, repairs, hostEnd, mtu, Set.of());
    Set<Address> addresses = new HashSet<>();
    for (IpamPool pool : network.pools()) {
      if (pool.hasIpv4Subnet() || OverlayNames.hasIpv6()) {
        addresses.add(
            Address.of(pool.gateway() + String.valueOf(pool.subnet()).replaceFirst(".*/", "/")));
      }
    }
    VxlanReconciler.repairLink(gatewayNetlink, repairs, gatewayEnd, mtu, addresses);
  }

  private void disableArpAndIpv6(Link bridge) {
    if (bridge.usesArp()) {
      repairs.repair(
          bridge.name() + " answers ARP",
          () ->
              hostNetlink.change(
                  LinkChanges.disableArp(bridge.index(), BRIDGE_AGEING_CENTISECONDS)));
    }
    // Engines before 28 give the host an IPv6 address on the bridge whenever they start.
    Sysctl ipv6Off = new Sysctl(HostIpv6.sysctlPath(bridge.name(), "disable_ipv6"), "1");
    if (ipv6Off.differs()) {
      repairs.repair(bridge.name() + " has IPv6", ipv6Off::write);
    }
  }

  private void create(NewLink hostEnd, NewLink gatewayEnd) throws IOException {
    for (Sysctl setting : ROUTER_SYSCTLS) {
      setting.writeInNamespaceOf(gatewayPid);
    }
    HalfClosedTimeout.extendIn(gatewayPid); // conntrack's timeout of half-closed TCP connections
    gatewayNetlink.change(LinkChanges.setUp(Links.index(gatewayNetlink, "lo")));
    hostNetlink.change(LinkChanges.addVeth(hostEnd, gatewayEnd));
    new Sysctl(HostIpv6.sysctlPath(hostEnd.name(), "disable_ipv6"), "1").write();
  }
}
