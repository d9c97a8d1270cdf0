package io.skep.agent.network;

import io.skep.agent.engine.NetworkEngine;
import io.skep.agent.engine.NetworkedContainer;
import io.skep.agent.engine.OverlayNames;
import io.skep.model.spec.PortConfig;
import io.skep.protocol.NetworkUpdate.Peer;
import io.skep.protocol.NetworkUpdate.ServiceEndpoint;
import io.skep.protocol.NetworkUpdate.TaskEndpoint;
import io.skep.protocol.OverlayNetwork;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Computes the routing mesh: any node takes connections to published ports, and passes them on to
 * the nodes that run the service's tasks. Tasks see the client's own address: their node remembers
 * in the connection's mark where it came from, and returns the replies to there.
 */
final class Mesh {
  /** The table of the routing mesh on the host. */
  static final String TABLE = "inet skep";

  /** The table that addresses replies to the node from which their connection came. */
  static final String REPLIES_TABLE = "netdev skep";

  /** The size of the largest packet between nodes, in bytes. */
  private static final int MTU = 1450;

  private static final String DECLARED =
      """
      set nodes { type ipv4_addr; }
      set nodes6 { type ipv6_addr; }
      set self { type ipv4_addr . ipv4_addr; }
      set self6 { type ipv6_addr . ipv6_addr; }
      set masked_tcp { type inet_service; }
      set masked_udp { type inet_service; }
      set masked_sctp { type inet_service; }
      map peers { type ether_addr : mark; }
      map zones { typeof ether saddr : ct original zone; }
      map published { type inet_proto . inet_service : verdict; }
      map own { type inet_proto . inet_service : verdict; }
      """;

  private static final String REPLIES_DECLARED = "map macs { type mark : ether_addr; }\n";

  private static final String REPLIES_HOOKS =
      """
      chain replies { type filter hook egress device "%s" priority 0;
      ether daddr %s ether daddr set meta mark map @macs
      meta mark set 0
      }
      """
          .formatted(MeshAddresses.DEVICE, MeshAddresses.NOWHERE_MAC);

  private final Endpoints endpoints;
  private final Peer self;
  private final Map<String, NetworkedContainer> local;
  private final Predicate<PublishedPort> mayTake;
  private final boolean encrypted;

  /** A published port with its protocol, as in {@code tcp . 8080}. */
  record PublishedPort(String protocol, long number) {
    /** Returns the port of a spec; TCP is the default. */
    static PublishedPort of(PortConfig port) {
      String protocol = Objects.requireNonNullElse(port.protocol(), "tcp");
      return new PublishedPort(protocol.toLowerCase(Locale.ROOT), port.publishedPort());
    }

    private String key() {
      return protocol + " . " + number;
    }
  }

  /**
   * Prepares the computation.
   *
   * @param local the containers on this node, by task
   * @param mayTake whether no other program on this node uses a port
   */
  Mesh(
      Endpoints endpoints,
      Peer self,
      Map<String, NetworkedContainer> local,
      Predicate<PublishedPort> mayTake) {
    this.endpoints = endpoints;
    this.self = self;
    this.local = local;
    this.mayTake = mayTake;
    this.encrypted = Tunnel.hasMesh(endpoints.state().networks().values());
  }

  /** Returns the ports that services publish in the routing mesh. */
  static Set<PublishedPort> ports(NetworkState state) {
    Set<PublishedPort> ports = new LinkedHashSet<>();
    state.services().values().stream()
        .flatMap(service -> service.ports().stream())
        .filter(port -> port.publishedPort() > 0)
        .forEach(port -> ports.add(PublishedPort.of(port)));
    return ports;
  }

  /**
   * Returns the device that carries connections between nodes.
   *
   * @param local the address from which this host sends its packets; empty for any
   */
  VxlanDevice device(String local) {
    Map<String, String> remotes = new TreeMap<>();
    Map<String, String> neighbours = new TreeMap<>();
    neighbours.put(MeshAddresses.NOWHERE, MeshAddresses.NOWHERE_MAC);
    Set<String> addresses = new TreeSet<>();
    addresses.add(MeshAddresses.ipv4(self.number()) + "/18");
    boolean ipv6 = OverlayNames.hasIpv6();
    if (ipv6) {
      neighbours.put(MeshAddresses.NOWHERE6, MeshAddresses.NOWHERE_MAC);
      addresses.add(MeshAddresses.ipv6(self.number()) + "/64");
    }
    for (Peer peer : others()) {
      String mac = MeshAddresses.mac(peer.number());
      remotes.put(mac, Tunnel.underlay(peer, encrypted));
      neighbours.put(MeshAddresses.ipv4(peer.number()), mac);
      if (ipv6) {
        neighbours.put(MeshAddresses.ipv6(peer.number()), mac);
      }
    }
    return new VxlanDevice(
        MeshAddresses.DEVICE,
        MeshAddresses.VXLAN,
        local,
        mtu(),
        "",
        MeshAddresses.mac(self.number()),
        addresses,
        remotes,
        neighbours);
  }

  private int mtu() {
    if (encrypted) {
      return MTU - Tunnel.OVERHEAD;
    }
    return self.address().contains(":") ? MTU - 20 : MTU; // The outer header is larger.
  }

  private List<Peer> others() {
    return endpoints.state().nodes().values().stream()
        .filter(peer -> !peer.id().equals(self.id()))
        .filter(peer -> !Tunnel.underlay(peer, encrypted).isEmpty())
        .toList();
  }

  /** Returns the table that gives replies the hardware address of the right node. */
  Ruleset replies() {
    Ruleset.Builder table = new Ruleset.Builder();
    for (Peer peer : others()) {
      table.element("macs", MeshAddresses.mark(peer.number()), MeshAddresses.mac(peer.number()));
    }
    return table.build(REPLIES_TABLE, REPLIES_DECLARED, REPLIES_HOOKS);
  }

  /**
   * Returns the host's table.
   *
   * @param overlays this node's overlay networks
   * @param port the UDP port that carries them
   */
  Ruleset table(List<OverlayNetwork> overlays, int port) {
    Ruleset.Builder table = new Ruleset.Builder();
    for (Peer peer : endpoints.state().nodes().values()) {
      if (!peer.address().isEmpty()) {
        String six = peer.address().contains(":") ? "6" : "";
        String there =
            six.isEmpty() ? MeshAddresses.ipv4(peer.number()) : MeshAddresses.ipv6(peer.number());
        table.element("nodes" + six, peer.address());
        table.element("self" + six, peer.address() + " . " + there);
      }
    }
    for (Peer peer : others()) {
      String mac = MeshAddresses.mac(peer.number());
      table.element("peers", mac, MeshAddresses.mark(peer.number()));
      table.element("zones", mac, String.valueOf(peer.number()));
    }
    strangers(table, MeshAddresses.VXLAN, encrypted);
    overlays.forEach(network -> strangers(table, network.vxlan(), network.isEncrypted()));
    for (String protocol : List.of("tcp", "udp", "sctp")) {
      table.rule(
          "masks",
          "meta l4proto %s ct original proto-dst @masked_%s masquerade"
              .formatted(protocol, protocol));
    }
    for (ServiceEndpoint service : endpoints.state().services().values()) {
      for (PortConfig each : service.ports()) {
        if (each.publishedPort() > 0) {
          publish(table, service, each);
        }
      }
    }
    return table.build(TABLE, DECLARED, hooks(port));
  }

  /** Drops a network's packets if they are not from a node of the swarm. */
  private static void strangers(Ruleset.Builder table, long vxlan, boolean encrypted) {
    // The identifier is 12 bytes behind the start of the UDP header.
    String ofNetwork = "@th,96,24 " + vxlan;
    if (encrypted) {
      table.rule("strangers", ofNetwork + " iifname != \"" + Tunnel.DEVICE + "\" drop");
    } else {
      table.rule("strangers", ofNetwork + " ip saddr != @nodes drop");
      table.rule("strangers", ofNetwork + " ip6 saddr != @nodes6 drop");
    }
  }

  private void publish(Ruleset.Builder table, ServiceEndpoint service, PortConfig port) {
    PublishedPort published = PublishedPort.of(port);
    if (service.masquerade()) {
      table.element("masked_" + published.protocol(), String.valueOf(published.number()));
    }
    List<String> own = new ArrayList<>();
    List<String> own6 = new ArrayList<>();
    List<String> all = new ArrayList<>();
    List<String> all6 = new ArrayList<>();
    for (TaskEndpoint task : endpoints.of(service.id())) {
      NetworkedContainer here = local.get(task.id());
      if (here != null) {
        add(own, here.addresses().get(NetworkEngine.MESH), port.targetPort());
        add(own6, here.addresses6().get(NetworkEngine.MESH), port.targetPort());
      } else if (!task.node().equals(self.id())) {
        Peer there = endpoints.state().nodes().get(task.node());
        if (there != null && !Tunnel.underlay(there, encrypted).isEmpty()) {
          add(all, MeshAddresses.ipv4(there.number()), port.publishedPort());
          add(all6, MeshAddresses.ipv6(there.number()), port.publishedPort());
        }
      }
    }
    all.addAll(own);
    all6.addAll(own6);
    if (mayTake.test(published)) {
      fill(table, "published", "all_", published, all, all6);
    }
    if (own.isEmpty() && own6.isEmpty()) {
      // Other nodes learn a moment earlier or later than this one which tasks are ready.
      for (NetworkedContainer here : local.values()) {
        TaskEndpoint task = endpoints.state().tasks().get(here.task());
        if (task != null && task.service().equals(service.id())) {
          add(own, here.addresses().get(NetworkEngine.MESH), port.targetPort());
          add(own6, here.addresses6().get(NetworkEngine.MESH), port.targetPort());
        }
      }
    }
    fill(table, "own", "own_", published, own, own6);
  }

  private static void add(List<String> to, @Nullable String address, long port) {
    if (address != null) {
      to.add(address + " . " + port);
    }
  }

  private static void fill(
      Ruleset.Builder table,
      String map,
      String prefix,
      PublishedPort port,
      List<String> tasks,
      List<String> tasks6) {
    String chain = prefix + port.protocol() + "_" + port.number();
    rule(table, chain, port, "ip", tasks);
    rule(table, chain, port, "ip6", tasks6);
    if (!tasks.isEmpty() || !tasks6.isEmpty()) {
      table.element(map, port.key(), "goto " + chain);
    }
  }

  private static void rule(
      Ruleset.Builder table, String chain, PublishedPort port, String ip, List<String> tasks) {
    if (!tasks.isEmpty()) {
      table.rule(
          chain,
          "meta nfproto %s meta l4proto %s dnat %s to %s"
              .formatted(ip.equals("ip") ? "ipv4" : "ipv6", port.protocol(), ip, oneOf(tasks)));
    }
  }

  /** An expression that chooses one of these values at random for each connection. */
  private static String oneOf(List<String> values) {
    return IntStream.range(0, values.size())
        .mapToObj(i -> i + " : " + values.get(i))
        .collect(Collectors.joining(", ", "numgen random mod " + values.size() + " map { ", " }"));
  }

  private static String hooks(int port) {
    return """
        chain first { type filter hook prerouting priority -310;
        udp dport PORT jump strangers
        udp dport PORT notrack
        iifname "MESH" ct original zone set ether saddr map @zones
        }
        chain marks { type filter hook prerouting priority mangle;
        iifname { "BRIDGE" } ct state new meta mark set meta mark | INSIDE
        iifname "MESH" ct state new ct mark set ether saddr map @peers
        ct direction reply ct mark & MARK != 0 meta mark set ct mark
        }
        chain arriving { type nat hook prerouting priority -101;
        ip daddr NAMES return
        iifname "ov*" meta l4proto { tcp, udp } th dport 53 return
        iifname "MESH" meta l4proto . th dport vmap @own
        iifname != "MESH" fib daddr type local meta l4proto . th dport vmap @published
        }
        chain local { type nat hook output priority -101;
        ip6 daddr ::1 return
        ip daddr 127.0.0.0/8 meta l4proto { tcp, udp } th dport 53 return
        fib daddr type local meta l4proto . th dport vmap @published
        }
        chain leaving { type nat hook postrouting priority 99;
        oifname "MESH" ip saddr . ip daddr @self masquerade
        oifname "MESH" ip6 saddr . ip6 daddr @self6 masquerade
        oifname { "MESH", "BRIDGE" } ip saddr 127.0.0.0/8 masquerade
        oifname { "MESH", "BRIDGE" } ct status dnat meta mark & INSIDE != 0 masquerade
        oifname { "MESH", "BRIDGE" } ct status dnat jump masks
        }
        chain guard_input { type filter hook input priority -10;
        iifname "TUNNEL" meta l4proto != udp drop
        iifname "TUNNEL" udp dport != PORT drop
        iifname "MESH" ct status & dnat == 0 drop
        }
        chain guard_output { type filter hook output priority -10;
        ip saddr NAMES icmp type destination-unreachable drop
        }
        chain guard_forward { type filter hook forward priority -10;
        iifname "TUNNEL" drop
        iifname "MESH" ct status & dnat == 0 drop
        oifname "MESH" ct status & dnat == 0 drop
        oifname "MESH" tcp flags & (syn|rst) == syn tcp option maxseg size set rt mtu
        }
        """
        .replace("NAMES", OverlayNames.NAME_SERVER)
        .replace("INSIDE", "0x20000")
        .replace("PORT", String.valueOf(port))
        .replace("TUNNEL", Tunnel.DEVICE)
        .replace("MARK", "0x%x".formatted(MeshAddresses.MARK))
        .replace("MESH", MeshAddresses.DEVICE)
        .replace("BRIDGE", String.join("\", \"", MeshAddresses.BRIDGES));
  }
}
