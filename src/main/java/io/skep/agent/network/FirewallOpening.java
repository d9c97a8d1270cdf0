package io.skep.agent.network;

import io.skep.agent.network.FirewallProbe.End;
import io.skep.agent.network.FirewallProbe.Way;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A rule that accepts packets, printable for each kind of firewall. An empty string or 0 matches
 * any.
 *
 * @param hook such as {@code input} or {@code forward}
 * @param in the input device; may end with the wildcard {@code *}
 * @param out the output device
 * @param port the destination port
 */
record FirewallOpening(
    String hook, String in, String out, State state, String source, String protocol, int port) {
  private static final String OVERLAYS = "ov*";

  /** The conntrack state to match. */
  enum State {
    ANY,
    /** The connection was DNATed, as those to published ports are. */
    TRANSLATED,
    ESTABLISHED
  }

  /**
   * Returns the rules that let a probe pass, including through bridges that are created later.
   *
   * @param byState whether the firewall can match on conntrack state
   */
  static List<FirewallOpening> of(FirewallProbe probe, boolean byState) {
    End to = probe.target();
    return switch (probe.way()) {
      case OVERLAY -> List.of(forward(OVERLAYS, OVERLAYS, State.ANY));
      case OUTBOUND, MASQUERADED ->
          FirewallProbePlan.BRIDGES.stream()
              .flatMap(
                  bridge ->
                      Stream.of(
                          forward(bridge, to.device(), State.ANY),
                          forward(to.device(), bridge, State.ESTABLISHED)))
              .filter(rule -> byState || rule.state() == State.ANY)
              .toList();
      case MESH, MESH_ARRIVING -> byState ? translated() : published(probe);
      case FROM_TUNNEL -> List.of(udp("input", Tunnel.DEVICE, "", "", to.port()));
      case INTO_TUNNEL -> List.of(udp("output", "", Tunnel.DEVICE, "", to.port()));
      case UNDERLAY -> List.of(udp("input", "", "", probe.from().address(), to.port()));
    };
  }

  /**
   * Returns the rule that exempts a probe from a reverse-path filter, if the nftables rules have
   * one. The filter would drop it, because the host has no route into an overlay, and routes to a
   * client behind another node only by the packet's mark.
   */
  static Optional<FirewallOpening> pastReversePath(FirewallProbe probe, String rules) {
    boolean bridged = probe.way() == Way.OVERLAY && rules.contains("fib saddr .");
    boolean marked = probe.way() == Way.MESH_ARRIVING && rules.contains("fib saddr . iif");
    String device = bridged ? OVERLAYS : MeshAddresses.DEVICE;
    return bridged || marked
        ? Optional.of(new FirewallOpening("prerouting", device, "", State.ANY, "", "", 0))
        : Optional.empty();
  }

  private static List<FirewallOpening> translated() {
    return Stream.concat(Stream.of(MeshAddresses.DEVICE), FirewallProbePlan.BRIDGES.stream())
        .flatMap(
            device ->
                Stream.of(
                    forward(device, "", State.TRANSLATED), forward("", device, State.TRANSLATED)))
        .toList();
  }

  /** Needs no port for the mesh device, as Skep's own rules let nothing else through it. */
  private static List<FirewallOpening> published(FirewallProbe probe) {
    End to = probe.target();
    return List.of(
        to.device().equals(MeshAddresses.DEVICE)
            ? forward("", to.device(), State.ANY)
            : new FirewallOpening(
                "forward", "", to.device(), State.ANY, "", probe.protocol(), to.port()));
  }

  private static FirewallOpening forward(String in, String out, State state) {
    return new FirewallOpening("forward", in, out, state, "", "", 0);
  }

  private static FirewallOpening udp(String hook, String in, String out, String source, int port) {
    return new FirewallOpening(hook, in, out, State.ANY, source, "udp", port);
  }

  String forNftables() {
    return words(
        with("iifname \"%s\"", in),
        with("oifname \"%s\"", out),
        switch (state) {
          case ANY -> "";
          case TRANSLATED -> "ct status dnat";
          case ESTABLISHED -> "ct state established,related";
        },
        with(source.contains(":") ? "ip6 saddr %s" : "ip saddr %s", source),
        with("%s dport " + port, protocol),
        "accept");
  }

  /** Returns the {@code iptables} arguments that follow the chain name. */
  String forIptables() {
    return words(
        with("-i %s", device(in)),
        with("-o %s", device(out)),
        switch (state) {
          case ANY -> "";
          case TRANSLATED -> "-m conntrack --ctstate DNAT";
          case ESTABLISHED -> "-m conntrack --ctstate ESTABLISHED,RELATED";
        },
        with("-s %s", source),
        with("-p %s --dport " + port, protocol),
        "-j ACCEPT");
  }

  /** Returns the whole {@code ufw} command. ufw cannot match on state. */
  String forUfw() {
    return words(
        hook.equals("forward") ? "ufw route prepend allow" : "ufw prepend allow",
        with("in on %s", device(in)),
        with("out on %s", device(out)),
        with("from %s", source),
        with("to any port " + port + " proto %s", protocol));
  }

  /** Quotes a string for the shell, if necessary. */
  static String quoted(String text) {
    return text.matches("[A-Za-z0-9_.+-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
  }

  private static String device(String name) {
    return name.isEmpty() ? "" : quoted(name.replace('*', '+'));
  }

  private static String with(String form, String value) {
    return value.isEmpty() ? "" : form.replace("%s", value);
  }

  private static String words(String... parts) {
    return String.join(" ", Stream.of(parts).filter(part -> !part.isEmpty()).toList());
  }
}
