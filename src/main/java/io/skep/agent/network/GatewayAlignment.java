package io.skep.agent.network;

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
import io.skep.model.spec.NetworkSpec.IpamPool;
import io.skep.protocol.OverlayNetwork;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Connects the {@link GatewayNamespace} to each overlay network's bridge with a veth pair, and
 * keeps the host itself from answering ARP or IPv6 on these bridges.
 */
final class GatewayAlignment {
  /**
   * 30 days, because a bridge learns no MAC addresses from the frames that the rules of {@link
   * Shortcuts} forward past it.
   */
  private static final int AGEING = 30 * 24 * 3600 * 100;

  /** Without ICMP rate limits, as the redirects that a gateway drops would starve its rejects. */
  private static final List<KernelSetting> ROUTER =
      List.of(
          new KernelSetting("/proc/sys/net/ipv4/ip_forward", "1"),
          new KernelSetting("/proc/sys/net/ipv4/icmp_ratelimit", "0"),
          new KernelSetting(KernelSetting.ipv4("all", "rp_filter"), "0"),
          new KernelSetting(KernelSetting.ipv4("default", "rp_filter"), "0"),
          new KernelSetting(HostIpv6.parameter("all", "forwarding"), "1"),
          new KernelSetting("/proc/sys/net/ipv6/icmp/ratelimit", "0"));

  private final Netlink outside;
  private final Netlink inside;
  private final long pid;
  private final Repairs repairs;

  private GatewayAlignment(Netlink outside, Netlink inside, long pid, Repairs repairs) {
    this.outside = outside;
    this.inside = inside;
    this.pid = pid;
    this.repairs = repairs;
  }

  /**
   * Makes the kernel match the desired gateways, and returns the differences that it found.
   *
   * @throws IllegalStateException with the kernel's error messages if a change failed
   */
  static List<String> align(Gateways wanted, PacketSizes sizes, Links host) throws IOException {
    Repairs first = attempt(wanted, sizes, host);
    // Retries once with fresh devices, as the engine may just have removed a bridge.
    String errors = first.errors().isEmpty() ? "" : attempt(wanted, sizes, Links.read(0)).errors();
    if (!errors.isEmpty()) {
      throw new IllegalStateException(errors);
    }
    return first.differences();
  }

  static void removeAll(Links host) throws IOException {
    var _ = align(Gateways.NONE, NetworkState.NONE.sizes(), host);
  }

  private static Repairs attempt(Gateways wanted, PacketSizes sizes, Links host)
      throws IOException {
    Repairs repairs = new Repairs();
    try (Netlink outside = Netlink.open(0, Netlink.ROUTE);
        Netlink inside = Netlink.open(wanted.pid(), Netlink.ROUTE)) {
      GatewayAlignment alignment = new GatewayAlignment(outside, inside, wanted.pid(), repairs);
      Links gateways = wanted.pid() == 0 ? Links.NONE : Links.read(inside);
      Set<String> ports = new HashSet<>();
      for (OverlayNetwork network : wanted.networks()) {
        ports.add(Gateways.port(network));
        host.named(OverlayNames.bridge(network.vxlan()))
            .ifPresent(
                bridge ->
                    repairs.attempt(
                        "the gateway in " + bridge.name(),
                        () ->
                            alignment.network(
                                network, sizes.inside(network), bridge, host, gateways)));
      }
      for (Link device : host.byName().values()) {
        if (Gateways.isPort(device.name()) && !ports.contains(device.name())) {
          repairs.differs(
              device.name() + " is not needed",
              () -> outside.remove(LinkChanges.delete(device.index())));
        }
      }
    }
    return repairs;
  }

  private void network(OverlayNetwork network, int mtu, Link bridge, Links host, Links gateways)
      throws IOException {
    silence(bridge);
    String port = Gateways.port(network);

    Link outer = host.named(port).orElse(null);
    Link inner = gateways.named(bridge.name()).orElse(null);
    if (outer == null || inner == null || inner.peer() != outer.index()) {
      repairs.differs(port + " is missing");
      if (outer != null) {
        outside.remove(LinkChanges.delete(outer.index()));
      }
      create(
          new NewLink(port, "", mtu, 0),
          new NewLink(bridge.name(), Gateways.mac(network), mtu, pid));
      outer = Links.read(outside).named(port).orElseThrow(IOException::new);
      inner = Links.read(inside).named(bridge.name()).orElseThrow(IOException::new);
    }
    if (outer.master() != bridge.index()) {
      NetlinkRequest entry = LinkChanges.master(outer.index(), bridge.index());
      repairs.differs(port + " is not in " + bridge.name(), () -> outside.change(entry));
    }
    DeviceAlignment.common(outside, repairs, outer, mtu, Set.of());
    Set<Address> addresses = new HashSet<>();
    for (IpamPool pool : network.pools()) {
      if (pool.ofIpv4() || OverlayNames.hasIpv6()) {
        addresses.add(
            Address.of(pool.gateway() + String.valueOf(pool.subnet()).replaceFirst(".*/", "/")));
      }
    }
    DeviceAlignment.common(inside, repairs, inner, mtu, addresses);
  }

  private void silence(Link bridge) {
    if (bridge.arp()) {
      repairs.differs(
          bridge.name() + " answers ARP",
          () -> outside.change(LinkChanges.silent(bridge.index(), AGEING)));
    }
    // Engines before 28 give the host an IPv6 address on the bridge whenever they start.
    KernelSetting off = new KernelSetting(HostIpv6.parameter(bridge.name(), "disable_ipv6"), "1");
    if (off.differs()) {
      repairs.differs(bridge.name() + " has IPv6", off::write);
    }
  }

  private void create(NewLink outer, NewLink inner) throws IOException {
    for (KernelSetting setting : ROUTER) {
      setting.writeIn(pid);
    }
    HalfClosed.keepIn(pid);
    inside.change(LinkChanges.up(Links.index(inside, "lo")));
    outside.change(LinkChanges.addVeth(outer, inner));
    new KernelSetting(HostIpv6.parameter(outer.name(), "disable_ipv6"), "1").write();
  }
}
