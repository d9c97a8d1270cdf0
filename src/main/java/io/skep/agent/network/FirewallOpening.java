package io.skep.agent.network;

import io.skep.agent.network.FirewallProbe.End;
import io.skep.agent.network.FirewallProbe.Way;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A rule that lets packets pass, which each kind of firewall writes in its own way. An empty text
 * or 0 matches any.
 *
 * @param hook such as {@code input} or {@code forward}
 * @param in the device by which they arrive; a star at its end stands for any rest
 * @param out the device by which they leave
 * @param port their destination port
 */
record FirewallOpening(
    String hook, String in, String out, State state, String source, String protocol, int port) {
  private static final String OVERLAYS = "ov*";

  /** What the kernel must know of their connection. */
  enum State {
    ANY,
    /** It goes to a published port. */
    TRANSLATED,
    /** It was let pass before. */
    ESTABLISHED
  }

  /**
   * Returns the rules for a probe. They also cover the bridges that the node may get later.
   *
   * @param byState whether the firewall can tell translated connections from others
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
   * Returns the rule that spares a probe a filter of the reverse path, if these rules of nftables
   * have one. The host has no route into an overlay, and that to a client behind another node only
   * for the packet's mark.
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

  /** Skep's own rules let nothing else through the device of the mesh, so it needs no port. */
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

  /** The rule for {@code nft}. */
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

  /** The arguments for {@code iptables} behind the chain. */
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

  /** The command of ufw, which knows no states. */
  String forUfw() {
    return words(
        hook.equals("forward") ? "ufw route prepend allow" : "ufw prepend allow",
        with("in on %s", device(in)),
        with("out on %s", device(out)),
        with("from %s", source),
        with("to any port " + port + " proto %s", protocol));
  }

  /** Returns a text as one word of a command. */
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
