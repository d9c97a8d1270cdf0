package io.skep.agent.network.probe;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.protocol.AgentQuestion.Sender;
import io.skep.protocol.HostReport.Blocked;
import io.skep.protocol.HostReport.ClosedPort;
import io.skep.testbed.EngineTest;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The kernel judges copies of firewalls. Nothing here touches the network of this machine. */
@EngineTest
@Tag("exhaustive")
final class FirewallCheckTest {
  private static final FirewallCommands COMMANDS = new FirewallCommands(ProbedNode.DEVICES);

  private static final String MASQUERADES =
      """
      @ iptables-nft
      *nat
      -A POSTROUTING -s 172.18.0.0/16 ! -o docker_gwbridge -j MASQUERADE
      COMMIT
      """;

  private static final String OPEN_FOR_CONTAINERS =
      """
      ct state established accept
      iifname "docker_gwbridge" accept
      iifname "ov*" accept
      """;

  private static FirewallResults check(String printed, Sender... unheard)
      throws IOException, InterruptedException {
    List<Firewall> firewalls = Firewall.parse(printed);
    return FirewallCheck.run(firewalls, ProbedNode.probes(firewalls, unheard));
  }

  private static String dropping(String hook, String rules) {
    return MASQUERADES
        + "@ inet wall\ntable inet wall {\nchain c {\ntype filter hook %s priority 0; policy drop;\n%s\n}\n}\n"
            .formatted(hook, rules);
  }

  @Test
  void everyProbePassesAHostWithoutAFirewall() throws Exception {
    List<FirewallProbe> probes =
        ProbedNode.probes(List.of(), new Sender("10.9.0.2", 4789)).stream()
            .filter(probe -> probe.kind() != FirewallProbe.TrafficKind.MASQUERADED)
            .toList();
    try (ProbeHost host = ProbeHost.of(probes)) {
      assertThat(FirewallCheck.passingWithoutFirewall(host, probes))
          .containsExactlyInAnyOrderElementsOf(probes);
    }
    assertThat(check(MASQUERADES).findings(COMMANDS)).isEmpty();
  }

  @Test
  void aForwardPolicyOfDropIsNamedForEachKindOfTraffic() throws Exception {
    assertThat(check(dropping("forward", "")).findings(COMMANDS))
        .allMatch(each -> each.command().startsWith("nft 'insert rule inet wall c "))
        .extracting(Blocked::problem)
        .containsExactly(
            "the nftables table inet wall stops the first packets and names of containers in overlay networks",
            "the nftables table inet wall stops what containers send to the outside",
            "the nftables table inet wall stops connections to published ports (8080/tcp, 5353/udp)");
  }

  @Test
  void anInputPolicyOfDropIsNamedForTheTunnelAndForEachNode() throws Exception {
    FirewallResults results =
        check(dropping("input", "iif \"eth7\" accept"), new Sender("10.9.0.2", 4790));
    assertThat(results.findings(COMMANDS))
        .extracting(Blocked::command)
        .containsExactly("nft 'insert rule inet wall c iifname \"skepwg\" udp dport 4789 accept'");
    assertThat(results.closedPorts(COMMANDS))
        .extracting(ClosedPort::command)
        .containsExactly("nft 'insert rule inet wall c ip saddr 10.9.0.2 udp dport 4790 accept'");
  }

  @Test
  void portsThatAreOpenToChosenClientsAreNoFault() throws Exception {
    String rules = OPEN_FOR_CONTAINERS + "ip saddr 198.51.100.7 ct status dnat accept";
    FirewallResults results = check(dropping("forward", rules));
    assertThat(results.findings(COMMANDS)).isEmpty();
    assertThat(results.restrictedPorts()).contains("8080/tcp");
  }

  /** The real probes of a restricted port do not count, so a list of banned clients hid faults. */
  @Test
  void aListOfBannedClientsIsNoFaultAndRestrictsNoPort() throws Exception {
    String banned = "iifname eth0 ip saddr { 192.0.2.0/24, 198.51.100.7 } drop\naccept";
    FirewallResults results = check(dropping("forward", banned));

    assertThat(results.findings(COMMANDS)).isEmpty();
    assertThat(results.restrictedPorts()).isEmpty();
  }

  @Test
  void onlyThePortThatIsClosedIsNamed() throws Exception {
    String rules = OPEN_FOR_CONTAINERS + "meta l4proto tcp ct original proto-dst 8080 accept";
    assertThat(check(dropping("forward", rules)).findings(COMMANDS))
        .singleElement()
        .extracting(Blocked::problem)
        .asString()
        .endsWith("(5353/udp)");
  }

  @Test
  void aFilterOfTheReversePathStopsOverlaysAndWithoutMarksTheMeshToo() throws Exception {
    String marked = "fib saddr . mark . iif oif exists accept";
    String overlays = "nft 'insert rule inet wall c iifname \"ov*\" accept'";
    assertThat(check(dropping("prerouting", marked)).findings(COMMANDS))
        .extracting(Blocked::command)
        .containsExactly(overlays);
    assertThat(check(dropping("prerouting", marked.replace(" . mark", ""))).findings(COMMANDS))
        .extracting(Blocked::command)
        .containsExactly(overlays, overlays.replace("ov*", "vxm"));
  }

  @Test
  void aCommandThatWouldNotHelpIsLeftOut() throws Exception {
    assertThat(check(dropping("prerouting", "iifname != \"skepwg\" accept")).findings(COMMANDS))
        .containsExactly(
            new Blocked(
                "the nftables table inet wall stops the traffic of encrypted networks on skepwg",
                ""));
  }

  @Test
  void rulesThatCannotBeCopiedAreNoFaultButAreNamed() throws Exception {
    FirewallResults results = check(dropping("forward", "ip saddr @missing accept"));
    assertThat(results.findings(COMMANDS)).isEmpty();
    assertThat(results.unchecked())
        .singleElement()
        .asString()
        .startsWith("the nftables table inet wall was not checked: ");
  }

  @Test
  void aHostThatMasqueradesNothingIsNamed() throws Exception {
    assertThat(check("").findings(COMMANDS))
        .extracting(Blocked::command)
        .containsExactly("iptables -t nat -A POSTROUTING -s 172.18.0.0/16 -o eth0 -j MASQUERADE");
  }

  @Test
  void aFilterOnTheOuterDeviceIsNamed() throws Exception {
    String table =
        """
        @ netdev edge
        table netdev edge {
        chain c { type filter hook ingress devices = { eth0, eth7 } priority 0; tcp dport 8080 drop; }
        }
        """;

    assertThat(check(MASQUERADES + table).findings(COMMANDS))
        .containsExactly(
            new Blocked(
                "the nftables table netdev edge stops connections to published ports (8080/tcp)",
                ""));
  }
}
