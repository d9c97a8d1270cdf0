package io.skep.agent.network.probe;

import io.skep.agent.network.datapath.MeshAddresses;
import io.skep.agent.network.datapath.Tunnel;
import io.skep.agent.network.probe.FirewallProbe.Endpoint;
import io.skep.agent.network.probe.FirewallProbe.TrafficKind;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A rule that accepts packets, printable for each kind of firewall. Suggested to the operator when
 * the host's firewall drops a {@link FirewallProbe} (a test packet). An empty string or 0 matches
 * anything. {@code hook} is a netfilter hook; {@code in} and {@code out} are devices, and may end
 * with the wildcard {@code *}; {@code port} is the destination port.
 */
record AllowRule(
    String hook, String in, String out, State state, String source, String protocol, int port) {
  private static final String OVERLAY_BRIDGES = "ov*";

  /** The conntrack state to match. */
  enum State {
    ANY,
    /** The connection was DNATed, as those to published ports are. */
    DNAT,
    ESTABLISHED
  }

  /** Returns the rules that let a probe pass, even through bridges that are created later. */
  static List<AllowRule> of(FirewallProbe probe, boolean canMatchState) {
    Endpoint to = probe.dnatTarget();
    return switch (probe.kind()) {
      case OVERLAY -> List.of(forward(OVERLAY_BRIDGES, OVERLAY_BRIDGES, State.ANY));
      case OUTBOUND, MASQUERADED ->
          FirewallProbePlan.GATEWAY_BRIDGES.stream()
              .flatMap(
                  bridge ->
                      Stream.of(
                          forward(bridge, to.device(), State.ANY),
                          forward(to.device(), bridge, State.ESTABLISHED)))
              .filter(rule -> canMatchState || rule.state() == State.ANY)
              .toList();
      // Routing mesh traffic, straight from a client or forwarded by another node.
      case MESH_FROM_CLIENT, MESH_FROM_NODE ->
          canMatchState ? dnatRules() : statelessPortRules(probe);
      // The tunnel is the WireGuard device of encrypted networks.
      case FROM_TUNNEL -> List.of(udp("input", Tunnel.DEVICE, "", "", to.port()));
      case INTO_TUNNEL -> List.of(udp("output", "", Tunnel.DEVICE, "", to.port()));
      case UNDERLAY -> List.of(udp("input", "", "", probe.from().address(), to.port()));
    };
  }

  /**
   * Returns the rule that exempts a probe from a reverse-path filter, if the nftables rules have
   * one. The filter would drop the probe: the host has no route into an overlay network, and it
   * routes to a routing mesh client that came through another node only by the packet's fwmark.
   */
  static Optional<AllowRule> reversePathExemption(FirewallProbe probe, String rules) {
    boolean bridged = probe.kind() == TrafficKind.OVERLAY && rules.contains("fib saddr .");
    boolean marked =
        probe.kind() == TrafficKind.MESH_FROM_NODE && rules.contains("fib saddr . iif");
    String device = bridged ? OVERLAY_BRIDGES : MeshAddresses.DEVICE;
    return bridged || marked
        ? Optional.of(new AllowRule("prerouting", device, "", State.ANY, "", "", 0))
        : Optional.empty();
  }

  private static List<AllowRule> dnatRules() {
    return Stream.concat(
            Stream.of(MeshAddresses.DEVICE), FirewallProbePlan.GATEWAY_BRIDGES.stream())
        .flatMap(
            device -> Stream.of(forward(device, "", State.DNAT), forward("", device, State.DNAT)))
        .toList();
  }

  /** Needs no port for the routing mesh's device, as Skep's own rules let nothing else through. */
  private static List<AllowRule> statelessPortRules(FirewallProbe probe) {
    Endpoint to = probe.dnatTarget();
    return List.of(
        to.device().equals(MeshAddresses.DEVICE)
            ? forward("", to.device(), State.ANY)
            : new AllowRule(
                "forward", "", to.device(), State.ANY, "", probe.protocol(), to.port()));
  }

  private static AllowRule forward(String in, String out, State state) {
    return new AllowRule("forward", in, out, state, "", "", 0);
  }

  private static AllowRule udp(String hook, String in, String out, String source, int port) {
    return new AllowRule(hook, in, out, State.ANY, source, "udp", port);
  }

  String forNftables() {
    return joinNonEmpty(
        formatIfSet("iifname \"%s\"", in),
        formatIfSet("oifname \"%s\"", out),
        switch (state) {
          case ANY -> "";
          case DNAT -> "ct status dnat";
          case ESTABLISHED -> "ct state established,related";
        },
        formatIfSet(source.contains(":") ? "ip6 saddr %s" : "ip saddr %s", source),
        formatIfSet("%s dport " + port, protocol),
        "accept");
  }

  /** Returns the {@code iptables} arguments that follow the chain name. */
  String forIptables() {
    return joinNonEmpty(
        formatIfSet("-i %s", iptablesDevice(in)),
        formatIfSet("-o %s", iptablesDevice(out)),
        switch (state) {
          case ANY -> "";
          case DNAT -> "-m conntrack --ctstate DNAT";
          case ESTABLISHED -> "-m conntrack --ctstate ESTABLISHED,RELATED";
        },
        formatIfSet("-s %s", source),
        formatIfSet("-p %s --dport " + port, protocol),
        "-j ACCEPT");
  }

  /** Returns the whole {@code ufw} command. ufw cannot match on state. */
  String forUfw() {
    return joinNonEmpty(
        hook.equals("forward") ? "ufw route prepend allow" : "ufw prepend allow",
        formatIfSet("in on %s", iptablesDevice(in)),
        formatIfSet("out on %s", iptablesDevice(out)),
        formatIfSet("from %s", source),
        formatIfSet("to any port " + port + " proto %s", protocol));
  }

  static String shellQuoted(String text) {
    return text.matches("[A-Za-z0-9_.+-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
  }

  private static String iptablesDevice(String name) {
    return name.isEmpty() ? "" : shellQuoted(name.replace('*', '+'));
  }

  private static String formatIfSet(String template, String value) {
    return value.isEmpty() ? "" : template.replace("%s", value);
  }

  private static String joinNonEmpty(String... parts) {
    return String.join(" ", Stream.of(parts).filter(part -> !part.isEmpty()).toList());
  }
}
