package io.skep.agent.network;

import io.skep.agent.engine.HostIpv6;
import io.skep.agent.engine.OverlayNames;
import io.skep.agent.netlink.Address;
import io.skep.agent.netlink.LinkChanges;
import io.skep.agent.netlink.LinkChanges.NewLink;
import io.skep.agent.netlink.Links;
import io.skep.agent.netlink.Neighbour;
import io.skep.agent.netlink.Netlink;
import io.skep.agent.netlink.Route;
import io.skep.agent.netlink.RoutingRule;
import io.skep.agent.network.FirewallProbe.End;
import io.skep.agent.network.FirewallProbe.Way;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;

/**
 * A simulation of this host in private network namespaces, into which copies of its firewalls are
 * loaded. It has devices with the same names, and a namespace behind each. So the kernel itself
 * evaluates the rules, and no probe leaves the host or reaches a real container. Not thread-safe.
 */
final class ProbeHost implements AutoCloseable {
  /** Each attempt at a probe uses another source port, so that it is a new connection. */
  private static final int TRIES = 32;

  private static final int FIRST_PORT = 10_000;
  private static final String NEAR_MAC = "02:00:00:00:01:01";
  private static final String FAR_MAC = "02:00:00:00:01:02";
  private static final String FAR = "far";

  /** The next hop of all routes. A static neighbour entry for it replaces ARP. */
  private static final String NEXT = "169.254.0.1";

  private static final String NEXT6 = "fe80::1";

  /** The host's uplink address, for masquerading. */
  private static final String OUTER = "192.175.48.79";

  /** Imitates what Skep's real tables do before and after a firewall; see {@link MeshHooks}. */
  private static final String TABLE =
      """
      table inet skep {
      chain first { type filter hook prerouting priority -310;
      iifname "OVERLAY" notrack
      iifname "MESH" meta mark set MARK
      }
      chain arriving { type nat hook prerouting priority -101;
      TRANSLATIONS
      }
      chain marks { type filter hook prerouting priority 300;
      iifname "MESH" ct state new ct mark set MARK
      iifname "MESH" meta mark set 0
      ct direction reply ct mark MARK meta mark set MARK
      }
      }
      """
          .replace("MESH", MeshAddresses.DEVICE)
          .replace("MARK", String.valueOf(MeshAddresses.MARK));

  private static final List<KernelSetting> ROUTER =
      List.of(
          new KernelSetting(KernelSetting.ipv4("all", "rp_filter"), "0"),
          new KernelSetting(KernelSetting.ipv4("default", "rp_filter"), "0"),
          new KernelSetting("/proc/sys/net/ipv4/ip_forward", "1"),
          new KernelSetting(HostIpv6.parameter("all", "forwarding"), "1"));

  /** The routing table for replies to clients behind other nodes. */
  private static final int REPLIES = 100;

  private final List<FirewallProbe> probes;
  private final ProbeNamespace host = new ProbeNamespace();

  /** The namespace behind each device; by address for the two containers of an overlay network. */
  private final Map<String, ProbeNamespace> behind = new LinkedHashMap<>();

  private int tries;

  private ProbeHost(List<FirewallProbe> probes) throws IOException {
    this.probes = probes;
  }

  /** Builds a simulated host without a firewall, wired so that these probes pass. */
  static ProbeHost of(List<FirewallProbe> probes) throws IOException, InterruptedException {
    ProbeHost made = new ProbeHost(probes);
    try {
      made.build();
      return made;
    } catch (IOException | InterruptedException | RuntimeException e) {
      made.close();
      throw e;
    }
  }

  private void build() throws IOException, InterruptedException {
    List<String> rules = new ArrayList<>();
    for (KernelSetting each : ROUTER) {
      each.writeIn(host.pid());
    }
    try (Netlink kernel = host.netlink()) {
      kernel.change(LinkChanges.up(Links.index(kernel, "lo")));
      for (FirewallProbe probe : probes) {
        connect(kernel, probe.from(), probe.way() == Way.MESH_ARRIVING ? REPLIES : Route.MAIN);
        connect(kernel, probe.target(), Route.MAIN);
        for (End own : List.of(probe.from(), probe.to())) {
          if (own.isHost()) {
            String device = probe.from().isHost() ? probe.to().device() : probe.from().device();
            address(kernel, device, own.address());
          }
        }
        if (probe.way() == Way.MASQUERADED) {
          address(kernel, probe.to().device(), OUTER);
          try (Netlink far = at(probe.to()).netlink()) {
            Address bare = Address.of(probe.from().address());
            far.change(new Route(Route.Kind.BLACKHOLE, Route.MAIN, bare, 0, "", 0, 0).addition());
          }
        }
        if (probe.isOfMesh()) {
          rules.add(translation(probe));
        }
      }
      for (boolean ipv6 : probes.stream().map(probe -> probe.to().isIpv6()).distinct().toList()) {
        kernel.change(RoutingRule.marked(ipv6, 1, MeshAddresses.MARK, -1, REPLIES).addition());
      }
    }
    String table =
        TABLE.replace("OVERLAY", overlay()).replace("TRANSLATIONS", String.join("\n", rules));
    String errors = Shell.run(in(host, "nft -f -", table)).errors();
    if (!errors.isEmpty()) {
      throw new IOException(errors);
    }
  }

  private String overlay() {
    return probes.stream()
        .filter(probe -> probe.way() == Way.OVERLAY)
        .map(probe -> probe.to().device())
        .findFirst()
        .orElse("none");
  }

  /** Returns the DNAT rule that imitates the routing mesh for one probe's source ports. */
  private String translation(FirewallProbe probe) {
    End target = probe.target();
    int first = firstPort(probe);
    return (target.isIpv6()
            ? "%s sport %d-%d dnat ip6 to [%s]:%d"
            : "%s sport %d-%d dnat ip to %s:%d")
        .formatted(probe.protocol(), first, first + TRIES - 1, target.address(), target.port());
  }

  private int firstPort(FirewallProbe probe) {
    return FIRST_PORT + TRIES * probes.indexOf(probe);
  }

  /** Gives an endpoint its namespace, its address, and routes to and from the host. */
  private void connect(Netlink kernel, End end, int table) throws IOException {
    if (end.isHost()) {
      return;
    }
    boolean bridged = OverlayNames.isOverlay(end.device());
    if (!behind.containsKey(key(end))) {
      plug(kernel, end, bridged);
    }
    try (Netlink far = at(end).netlink()) {
      far.change(LinkChanges.up(Links.index(far, FAR)));
      address(far, FAR, end.address());
      // The two containers of a bridge are each other's next hop.
      String mac = isFirstInBridge(end) ? FAR_MAC : NEAR_MAC;
      route(far, Route.MAIN, Address.any(end.isIpv6()), FAR, mac);
    }
    if (!bridged) {
      route(kernel, table, Address.of(end.address()), end.device(), FAR_MAC);
    }
  }

  private void plug(Netlink kernel, End end, boolean bridged) throws IOException {
    ProbeNamespace far = new ProbeNamespace();
    behind.put(key(end), far);
    String near = bridged ? "veth" + behind.size() : end.device();
    kernel.change(
        LinkChanges.addVeth(
            new NewLink(near, bridged ? "" : NEAR_MAC, 0, 0),
            new NewLink(FAR, isFirstInBridge(end) ? NEAR_MAC : FAR_MAC, 0, far.pid())));
    int index = Links.index(kernel, near);
    if (bridged) {
      if (Links.read(kernel).named(end.device()).isEmpty()) {
        kernel.change(LinkChanges.add(new NewLink(end.device()), "bridge"));
      }
      int bridge = Links.index(kernel, end.device());
      kernel.change(LinkChanges.up(bridge));
      kernel.change(LinkChanges.master(index, bridge));
    }
    kernel.change(LinkChanges.up(index));
  }

  private boolean isFirstInBridge(End end) {
    return probes.stream()
        .anyMatch(probe -> probe.way() == Way.OVERLAY && probe.from().equals(end));
  }

  private static void route(Netlink kernel, int table, Address to, String device, String mac)
      throws IOException {
    int index = Links.index(kernel, device);
    String next = to.isIpv6() ? NEXT6 : NEXT;
    kernel.change(new Neighbour(Neighbour.Table.ADDRESSES, index, mac, next).addition());
    kernel.change(Route.of(table, to, index, next).addition());
  }

  private static void address(Netlink kernel, String device, String address) throws IOException {
    kernel.change(LinkChanges.addAddress(Links.index(kernel, device), Address.of(address)));
  }

  private static String key(End end) {
    return OverlayNames.isOverlay(end.device()) ? end.address() : end.device();
  }

  private ProbeNamespace at(End end) {
    return end.isHost() ? host : Objects.requireNonNull(behind.get(key(end)));
  }

  private static String in(ProbeNamespace namespace, String command, String input) {
    // A random delimiter, as a comment in the rules could contain any fixed word as a line.
    String end = UUID.randomUUID().toString();
    return "nsenter --net=/proc/%d/ns/net %s <<'%s'\n%s\n%s\n"
        .formatted(namespace.pid(), command, end, input, end);
  }

  /** Loads a firewall, and returns the errors; empty on success. */
  String load(Firewall firewall) throws InterruptedException {
    try (Netlink kernel = host.netlink()) {
      Links present = Links.read(kernel);
      for (String device : firewall.devices()) {
        if (present.named(device).isEmpty()) {
          kernel.change(LinkChanges.add(new NewLink(device), "bridge"));
        }
      }
    } catch (IOException e) {
      return String.valueOf(e.getMessage());
    }
    return Shell.run(in(host, firewall.loader(), firewall.rules())).errors();
  }

  void unload(Firewall firewall) throws InterruptedException {
    Shell.run(in(host, firewall.loader(), firewall.withoutRules()));
  }

  /** Runs commands that change the loaded firewalls. */
  void change(Collection<String> commands) throws InterruptedException {
    Shell.run(in(host, "sh", String.join("\n", commands)));
  }

  /** Sends some of the probes concurrently, and returns those that pass. */
  Set<FirewallProbe> passing(Collection<FirewallProbe> some, Duration limit) throws IOException {
    if (++tries == TRIES) {
      throw new IOException("there are too many firewalls to try one by one");
    }
    try (ProbeConnections connections = new ProbeConnections(this::at)) {
      for (FirewallProbe probe : some) {
        connections.begin(probe, firstPort(probe) + tries);
      }
      return connections.await(limit);
    }
  }

  @Override
  public void close() {
    behind.values().forEach(ProbeNamespace::close);
    host.close();
  }
}
