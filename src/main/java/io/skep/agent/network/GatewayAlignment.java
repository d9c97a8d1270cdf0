package io.skep.agent.network;

import io.skep.agent.engine.OverlayNames;
import io.skep.agent.network.KernelReading.TablePlace;
import io.skep.agent.network.Links.Link;
import io.skep.model.spec.NetworkSpec.IpamPool;
import io.skep.protocol.OverlayNetwork;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Connects the {@link GatewayNamespace} to the bridges of overlay networks, and keeps the host
 * silent on them.
 */
final class GatewayAlignment {
  /**
   * How long a bridge remembers the port of an address, in hundredths of a second: 30 days. It
   * learns nothing from frames that take the {@link Shortcuts}.
   */
  private static final long AGEING = 30L * 24 * 3600 * 100;

  /** The redirects that a gateway drops would use up the rate of its refusals. */
  private static final String ROUTER =
      """
      sh -c 'cd /proc/sys/net; echo 1 > ipv4/ip_forward; echo 0 > ipv4/icmp_ratelimit
      echo 0 > ipv4/conf/all/rp_filter; echo 0 > ipv4/conf/default/rp_filter
      [ ! -e ipv6 ] || { echo 1 > ipv6/conf/all/forwarding; echo 0 > ipv6/icmp/ratelimit; }
      ip link set lo up'""";

  private final Links host;
  private final Links inside;
  private final TablePlace namespace;
  private final StringBuilder script = new StringBuilder();
  private final List<String> differences = new ArrayList<>();

  private GatewayAlignment(Gateways wanted, Links host) throws IOException {
    this.host = host;
    this.inside = wanted.pid() == 0 ? Links.NONE : Links.read(wanted.pid());
    this.namespace = new TablePlace(wanted.pid(), "");
    Set<String> ports = new HashSet<>();
    for (OverlayNetwork network : wanted.networks()) {
      ports.add(Gateways.port(network));
      host.named(OverlayNames.bridge(network.vxlan()))
          .ifPresent(bridge -> network(network, bridge));
    }
    for (String device : host.byName().keySet()) {
      if (Gateways.isPort(device) && !ports.contains(device)) {
        differs(device + " is not needed", "ip link delete " + device);
      }
    }
  }

  /**
   * Makes the kernel hold what is wanted, and returns the differences that there were.
   *
   * @throws IllegalStateException with the words of the kernel's tools if something failed
   */
  static List<String> align(Gateways wanted, Links host) throws IOException, InterruptedException {
    GatewayAlignment first = new GatewayAlignment(wanted, host);
    if (!first.run().isEmpty()) {
      // The engine may just have removed a bridge.
      String errors = new GatewayAlignment(wanted, Links.read(0)).run();
      if (!errors.isEmpty()) {
        throw new IllegalStateException(errors);
      }
    }
    return first.differences;
  }

  private String run() throws InterruptedException {
    return script.isEmpty() ? "" : new Shell().run(script.toString()).errors();
  }

  private void differs(String what, String... commands) {
    differences.add(what);
    script.append(String.join("\n", commands)).append('\n');
  }

  private void network(OverlayNetwork network, Link bridge) {
    silence(bridge);
    String port = Gateways.port(network);
    Link outer = host.named(port).orElse(null);
    Link inner = inside.named(bridge.name()).orElse(null);
    if (outer == null || inner == null || inner.peer() != outer.index()) {
      create(network, bridge, outer != null);
      outer = null;
      inner = null;
    }
    if (outer == null || !outer.up() || outer.master() != bridge.index()) {
      differs(
          port + " is down or not in " + bridge.name(),
          "ip link set %s master %s up".formatted(port, bridge.name()));
    }
    if (inner == null || !inner.up()) {
      differs(
          "the gateway in " + bridge.name() + " is down",
          namespace.in("ip link set " + bridge.name() + " up"));
    }
    for (IpamPool pool : network.pools()) {
      String gateway = String.valueOf(pool.gateway());
      if ((pool.ofIpv4() || OverlayNames.hasIpv6()) && (inner == null || !inner.has(gateway))) {
        String length = String.valueOf(pool.subnet()).replaceFirst(".*/", "/");
        differs(
            "the gateway " + gateway + " is missing",
            namespace.in(
                "ip addr replace %s%s dev %s%s"
                    .formatted(gateway, length, bridge.name(), pool.ofIpv4() ? "" : " nodad")));
      }
    }
  }

  private void silence(Link bridge) {
    if (bridge.arp()) {
      differs(
          bridge.name() + " answers ARP",
          "ip link set %s arp off type bridge ageing_time %d".formatted(bridge.name(), AGEING));
    }
    // Engines before 28 give the host an IPv6 address there, again at each of their starts.
    Path ipv6 = Path.of("/proc/sys/net/ipv6/conf", bridge.name(), "disable_ipv6");
    if (isOff(ipv6)) {
      differs(bridge.name() + " has IPv6", "echo 1 > " + ipv6);
    }
  }

  private static boolean isOff(Path setting) {
    try {
      return Files.readString(setting).strip().equals("0");
    } catch (IOException absent) {
      return false;
    }
  }

  private void create(OverlayNetwork network, Link bridge, boolean leftOver) {
    String port = Gateways.port(network);
    int mtu = OverlayNames.mtu(network);
    differs(
        port + " is missing",
        leftOver ? "ip link delete " + port : "",
        namespace.in(ROUTER),
        "ip link add %s mtu %d type veth peer name %s address %s mtu %d netns %d"
            .formatted(port, mtu, bridge.name(), Gateways.mac(network), mtu, namespace.pid()),
        "ip link set " + port + " addrgenmode none 2>/dev/null");
  }
}
