package io.skep.agent.network.probe;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.agent.network.probe.Firewall.Kind;
import io.skep.agent.network.probe.FirewallProbe.TrafficKind;
import io.skep.agent.network.probe.HostDevices.Device;
import io.skep.protocol.AgentQuestion.Sender;
import io.skep.protocol.HostReport.Blocked;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** How firewalls are read, what is sent through them, and which commands follow from a loss. */
final class FirewallRulesTest {
  private static final FirewallCommands COMMANDS = new FirewallCommands(ProbedNode.DEVICES);
  private static final List<FirewallProbe> PROBES =
      ProbedNode.probes(List.of(), new Sender("10.9.0.2", 4789));

  private static final String TABLES =
      """
      @ ip filter
      table ip filter {
        chain FORWARD {
          type filter hook forward priority filter; policy drop;
        }
      }
      @ inet wall
      table inet wall {
        flags owner,persist
        chain through {
          type filter hook forward priority filter; policy drop;
          iif "eth1" ip saddr { 198.51.100.0/24, 172.16.0.0/12, 127.0.0.1 } accept
        }
      }
      @ iptables-nft
      # Generated at noon
      *filter
      :FORWARD DROP [17:4000]
      -A FORWARD -j DOCKER-USER
      -A FORWARD -m set --match-set banned src -j REJECT
      COMMIT
      @ ip6tables-nft
      """;

  private static List<FirewallProbe> of(TrafficKind... ways) {
    return PROBES.stream().filter(probe -> List.of(ways).contains(probe.kind())).toList();
  }

  private static Firewall named(String place) {
    return Firewall.parse(TABLES).stream()
        .filter(each -> each.tableOrProgram().equals(place))
        .findFirst()
        .orElseThrow();
  }

  @Test
  void eachFirewallIsReadOnceAndWithoutWhatACopyCannotHold() {
    assertThat(Firewall.parse(TABLES))
        .extracting(Firewall::tableOrProgram)
        .containsExactly("inet wall", "iptables-nft");
    assertThat(named("inet wall").rules()).contains("iifname \"eth1\"").doesNotContain("owner");
    assertThat(named("iptables-nft").rules())
        .isEqualTo("*filter\n:FORWARD DROP [0:0]\n-A FORWARD -j DOCKER-USER\nCOMMIT\n");
    assertThat(named("iptables-nft").unloadScript())
        .isEqualTo("*filter\n:FORWARD ACCEPT [0:0]\nCOMMIT\n");
  }

  @Test
  void aTableOfIptablesWithAnOperatorsOwnChainIsReadWithNft() {
    assertThat(Firewall.parse(TABLES.replace("chain FORWARD", "chain forward")))
        .extracting(Firewall::tableOrProgram)
        .containsExactly("ip filter", "inet wall");
  }

  @Test
  void ufwAndFirewalldAreRecognized() {
    assertThat(
            Firewall.parse(
                "@ inet firewalld\ntable inet firewalld {\n}\n@ ip6tables-legacy\n*filter\n:ufw6-user-input - [0:0]\nCOMMIT\n"))
        .extracting(Firewall::kind)
        .containsExactly(Kind.FIREWALLD, Kind.UFW);
  }

  @Test
  void onlyWhatTheNodeCarriesIsProbed() {
    assertThat(PROBES).extracting(FirewallProbe::kind).contains(TrafficKind.values());
    assertThat(PROBES).noneMatch(probe -> probe.dnatTarget().device().equals("skepmesh"));
    HostDevices bare = new HostDevices(ProbedNode.DEVICES.all().subList(0, 1), "eth0");
    assertThat(
            FirewallProbePlan.of(bare, ProbedNode.state(), ProbedNode.SELF, List.of(), List.of()))
        .isEmpty();
  }

  @Test
  void clientsThatAFirewallNamesAreTriedButNotItsBlocksForContainers() {
    assertThat(
            FirewallSources.sampleAddresses(Firewall.parse(TABLES), false, List.of("172.18.0.1")))
        .containsExactly("198.51.100.2");
  }

  private static List<FirewallProbe> blockedIfOnly(Predicate<FirewallProbe> passes) {
    List<FirewallProbe> mesh = of(TrafficKind.MESH_FROM_CLIENT, TrafficKind.MESH_FROM_NODE);
    return FirewallProbePlan.wronglyBlocked(
        mesh, mesh.stream().filter(passes).collect(Collectors.toSet()));
  }

  @Test
  void aPortThatSomeClientsReachIsNotBlocked() {
    assertThat(blockedIfOnly(probe -> probe.from().address().equals("10.9.0.2"))).isEmpty();
    assertThat(blockedIfOnly(probe -> probe.kind() == TrafficKind.MESH_FROM_CLIENT))
        .isEqualTo(of(TrafficKind.MESH_FROM_NODE));
    assertThat(blockedIfOnly(probe -> !probe.to().isIpv6()))
        .isNotEmpty()
        .allMatch(probe -> probe.to().isIpv6());
  }

  @Test
  void commandsAreInTheSyntaxOfTheirFirewall() {
    assertThat(COMMANDS.suggestedCommands(named("inet wall"), of(TrafficKind.OVERLAY)))
        .containsExactly(
            "nft 'insert rule inet wall through iifname \"ov*\" oifname \"ov*\" accept'");
    assertThat(
            COMMANDS.suggestedCommands(
                named("iptables-nft"), of(TrafficKind.OVERLAY, TrafficKind.UNDERLAY)))
        .containsExactly(
            "iptables-nft -I INPUT -s 10.9.0.2 -p udp --dport 4789 -j ACCEPT",
            "iptables-nft -I DOCKER-USER -i ov+ -o ov+ -j ACCEPT");
    assertThat(
            COMMANDS.suggestedCommands(
                new Firewall(Kind.UFW, "iptables-nft", ""), of(TrafficKind.MESH_FROM_CLIENT)))
        .containsExactly(
            "ufw route prepend allow out on docker_gwbridge to any port 80 proto tcp",
            "ufw route prepend allow out on vxm",
            "ufw route prepend allow out on docker_gwbridge to any port 53 proto udp");
    Firewall firewalld =
        new Firewall(Kind.FIREWALLD, "inet firewalld", "iifname \"eth0\" goto filter_IN_work");
    String rule =
        "--zone=work --add-rich-rule='rule family=ipv4 source address=10.9.0.2 port port=4789 protocol=udp accept'";
    assertThat(COMMANDS.suggestedCommands(firewalld, of(TrafficKind.UNDERLAY)))
        .containsExactly("firewall-cmd " + rule, "firewall-cmd --permanent " + rule);
  }

  @Test
  void oneFindingHasTheCommandsForAllFirewallsThatStopTheTraffic() {
    List<FirewallProbe> lost = of(TrafficKind.OVERLAY);
    List<Firewall> both = Firewall.parse(TABLES);
    Map<Firewall, List<FirewallProbe>> stoppers =
        Map.of(both.getFirst(), lost, both.getLast(), lost);
    assertThat(
            new FirewallResults(
                    both, lost, stoppers, Set.copyOf(lost), List.of(), List.of(), List.of())
                .findings(COMMANDS))
        .singleElement()
        .extracting(Blocked::command)
        .asString()
        .matches("nft '.*' && iptables-nft .*");
    assertThat(
            new FirewallResults(both, lost, stoppers, Set.of(), List.of(), List.of(), List.of())
                .findings(COMMANDS))
        .extracting(Blocked::command)
        .containsExactly("");
  }

  @Test
  void aBridgeWithAnAddressHasTheOldLayout() {
    assertThat(HostDiagnosis.oldNetworks(ProbedNode.DEVICES, List.of(ProbedNode.BACK), List.of()))
        .isEmpty();
    HostDevices old =
        new HostDevices(List.of(new Device("ov4097", true, List.of("10.0.1.1/24"))), "");
    assertThat(HostDiagnosis.oldNetworks(old, List.of(ProbedNode.BACK), List.of()))
        .extracting(each -> each.name())
        .containsExactly("back");
  }
}
