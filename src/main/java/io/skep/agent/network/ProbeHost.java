package io.skep.agent.network;

import io.skep.agent.engine.OverlayNames;
import io.skep.agent.network.FirewallProbe.End;
import io.skep.agent.network.FirewallProbe.Way;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;

/**
 * A likeness of this host in network namespaces of its own, into which copies of its firewalls are
 * loaded. It has devices of the same names, and a namespace behind each. So the kernel itself says
 * what the rules do, and no probe leaves it or meets a real container. Not thread-safe.
 */
final class ProbeHost implements AutoCloseable {
  /** Each try of a probe comes from another port, so that it is a new connection. */
  private static final int TRIES = 32;

  private static final int FIRST_PORT = 10_000;
  private static final String NEAR_MAC = "02:00:00:00:01:01";
  private static final String FAR_MAC = "02:00:00:00:01:02";
  private static final String FAR = "far";

  /** The next hop of all routes; an entry for it takes the place of ARP. */
  private static final String NEXT = "169.254.0.1";

  private static final String NEXT6 = "fe80::1";

  /** An address behind which the host can hide its containers. */
  private static final String OUTER = "192.0.2.1";

  /**
   * Does to probes what Skep's own tables do before and after a firewall; see {@link MeshHooks}.
   */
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

  /** The routing table for replies to clients behind other nodes. */
  private static final int REPLIES = 100;

  private final Shell shell = new Shell();
  private final List<FirewallProbe> probes;
  private final ProbeNamespace host = new ProbeNamespace();

  /** By the host's device; the two containers of an overlay network by their addresses. */
  private final Map<String, ProbeNamespace> behind = new LinkedHashMap<>();

  private final Map<ProbeNamespace, Set<String>> settings = new LinkedHashMap<>();
  private int tries;

  private ProbeHost(List<FirewallProbe> probes) throws IOException {
    this.probes = probes;
  }

  /** Makes a host without a firewall, through which these probes pass. */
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
    set(host, "link set lo up");
    for (FirewallProbe probe : probes) {
      connect(probe.from(), probe.way() == Way.MESH_ARRIVING ? " table " + REPLIES : "");
      connect(probe.target(), "");
      for (End own : List.of(probe.from(), probe.to())) {
        if (own.isHost()) {
          set(
              host,
              address(own, probe.from().isHost() ? probe.to().device() : probe.from().device()));
        }
      }
      if (probe.way() == Way.MASQUERADED) {
        set(host, "addr replace " + OUTER + " dev " + probe.to().device());
        set(at(probe.to()), "route add blackhole " + probe.from().address());
      }
      if (probe.isOfMesh()) {
        rules.add(translation(probe));
      }
    }
    StringBuilder script = new StringBuilder();
    // The last file is missing on a host without IPv6.
    script.append(
        in(
            host,
            "sh 2>/dev/null",
            """
        echo 0 | tee /proc/sys/net/ipv4/conf/*/rp_filter >/dev/null
        echo 1 >/proc/sys/net/ipv4/ip_forward
        echo 1 >/proc/sys/net/ipv6/conf/all/forwarding
        """));
    String rule = "rule add fwmark %d table %d".formatted(MeshAddresses.MARK, REPLIES);
    script.append(in(host, "sh 2>/dev/null", "ip -4 " + rule + "; ip -6 " + rule));
    settings.forEach(
        (namespace, lines) ->
            script.append(in(namespace, "ip -force -batch -", String.join("\n", lines))));
    script.append(
        in(
            host,
            "nft -f -",
            TABLE.replace("OVERLAY", overlay()).replace("TRANSLATIONS", String.join("\n", rules))));
    String errors = shell.run(script.toString()).errors();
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

  /** The rule that does what the routing mesh does, for the connections of one probe. */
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

  /**
   * Gives an end its namespace and address, and routes between it and the host.
   *
   * @param table where the host keeps its route, as {@code ip} takes it; empty for the main one
   */
  private void connect(End end, String table) throws IOException {
    if (end.isHost()) {
      return;
    }
    boolean bridged = OverlayNames.isOverlay(end.device());
    if (!behind.containsKey(key(end))) {
      plug(end, bridged);
    }
    ProbeNamespace far = at(end);
    set(far, address(end, FAR));
    // The two containers of a bridge are each other's next hop.
    route(far, "default", end, FAR, isFirstInBridge(end) ? FAR_MAC : NEAR_MAC);
    if (!bridged) {
      route(host, end.address() + table, end, end.device(), FAR_MAC);
    }
  }

  private void plug(End end, boolean bridged) throws IOException {
    ProbeNamespace far = new ProbeNamespace();
    behind.put(key(end), far);
    String near = bridged ? "veth" + behind.size() : end.device();
    set(
        host,
        "link add name %s%s type veth peer name %s address %s netns %s"
            .formatted(
                near,
                bridged ? "" : " address " + NEAR_MAC,
                FAR,
                isFirstInBridge(end) ? NEAR_MAC : FAR_MAC,
                far.file()));
    if (bridged) {
      set(host, "link add name " + end.device() + " type bridge");
      set(host, "link set dev " + end.device() + " up");
      set(host, "link set dev " + near + " master " + end.device());
    }
    set(host, "link set dev " + near + " up");
    set(far, "link set dev " + FAR + " up");
  }

  private boolean isFirstInBridge(End end) {
    return probes.stream()
        .anyMatch(probe -> probe.way() == Way.OVERLAY && probe.from().equals(end));
  }

  private void route(ProbeNamespace namespace, String to, End like, String device, String mac) {
    String next = like.isIpv6() ? NEXT6 : NEXT;
    set(namespace, "neigh replace %s lladdr %s dev %s nud permanent".formatted(next, mac, device));
    set(
        namespace,
        "route replace %s via %s dev %s%s"
            .formatted(to, next, device, like.isIpv6() ? "" : " onlink"));
  }

  private static String address(End end, String device) {
    return "addr replace %s dev %s%s"
        .formatted(end.address(), device, end.isIpv6() ? " nodad" : "");
  }

  private void set(ProbeNamespace namespace, String line) {
    settings.computeIfAbsent(namespace, key -> new LinkedHashSet<>()).add(line);
  }

  private static String key(End end) {
    return OverlayNames.isOverlay(end.device()) ? end.address() : end.device();
  }

  private ProbeNamespace at(End end) {
    return end.isHost() ? host : Objects.requireNonNull(behind.get(key(end)));
  }

  private static String in(ProbeNamespace namespace, String command, String input) {
    // Rules have comments, in which any fixed word could stand on a line of its own.
    String end = UUID.randomUUID().toString();
    return "nsenter --net=%s %s <<'%s'\n%s\n%s\n"
        .formatted(namespace.file(), command, end, input, end);
  }

  /** Loads a firewall; returns why that failed, or nothing. */
  String load(Firewall firewall) throws InterruptedException {
    return shell.run(in(host, firewall.loader(), firewall.rules())).errors();
  }

  void unload(Firewall firewall) throws InterruptedException {
    shell.run(in(host, firewall.loader(), firewall.withoutRules()));
  }

  /** Runs commands that change its firewalls. */
  void change(Collection<String> commands) throws InterruptedException {
    shell.run(in(host, "sh", String.join("\n", commands)));
  }

  /** Tries some of its probes at the same time, and returns those that pass within the limit. */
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
