package io.skep.membership.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import io.skep.membership.hosts.SetupPlan.JoinMode;
import io.skep.membership.hosts.SetupPlan.Request;
import io.skep.membership.hosts.SetupPlan.Step;
import io.skep.membership.hosts.SetupPlan.Swarm;
import io.skep.testdata.Seeds;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What {@code skep setup} plans for the hosts that it finds. */
final class SetupPlanTest {
  private static final Map<String, String> OWN = Map.of(SetupPlan.LABEL, "true");

  /** A healthy host. The lines of {@code more} come first, and so count. */
  private static HostFacts host(int number, String address, String... more) {
    return HostFacts.parse(
        "root@h" + number,
        String.join("\n", more)
            + """

            hostname h%1$d
            boot boot%1$d
            kernel 6.1.0-40-amd64
            system debian 12
            arch amd64
            systemd yes
            memory-kb 2000000
            free-kb 20000000
            address %2$s
            ssh-address %2$s
            """
                .formatted(number, address));
  }

  private static List<HostFacts> hosts(int count) {
    return IntStream.rangeClosed(1, count).mapToObj(n -> host(n, "10.0.0." + n)).toList();
  }

  private static ListedNode node(int number, boolean isManager, String state) {
    return new ListedNode(
        "n" + number,
        "h" + number,
        "10.0.0." + number,
        isManager,
        false,
        isManager && state.equals("ready"),
        state,
        "active",
        Map.of());
  }

  private static SetupPlan plan(List<HostFacts> hosts, Swarm swarm, String... lost) {
    return SetupPlan.of(new Request(hosts, 0, "", List.of(lost), true), swarm);
  }

  @ParameterizedTest
  @CsvSource({"1, 1", "2, 1", "3, 3", "4, 3", "9, 3"})
  void aNewSwarmHasOneManagerOrThree(int hosts, int managers) {
    SetupPlan plan = plan(hosts(hosts), null);

    assertThat(plan.refusals()).isEmpty();
    assertThat(plan.steps().getFirst().joinMode()).isEqualTo(JoinMode.CREATES);
    assertThat(plan.steps())
        .filteredOn(step -> step.joinMode() != JoinMode.JOINS_AS_WORKER)
        .hasSize(managers);
    assertThat(plan.newSwarmLabels())
        .containsEntry("io.skep.data.move", "never")
        .containsEntry("io.skep.network.encrypted", "false");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "docker-swarm active | skep migrate",
        "docker-swarm stopped | skep migrate",
        "system ubuntu 24.04 | system: ubuntu 24.04",
        "system debian 11 | expected: Debian 12 or 13",
        "arch riscv64 | architecture: riscv64",
        "kernel 5.10.0 | kernel: 5.10.0",
        "memory-kb 480000 | memory:",
        "free-kb 1000 | free space",
        "engine 19.03.1 | Docker Engine: 19.03.1",
        "snap yes | snap",
        "listens 443 | port 443",
        "listens 7946 | port 7946",
        "hostname h1 | both called h1",
        "boot boot1 | the same host",
        "clock-offset -90 | 90 s apart",
        "ssh-address 10.0.0.1 | the same address",
        "node other | another swarm",
        "has-swarm-data yes | node-state"
      })
  void aHostThatDoesNotSuitIsRefused(String fact, String words) {
    HostFacts second =
        host(2, "10.0.0.2", fact, fact.startsWith("node") ? "node-state active" : "");

    assertThat(plan(List.of(host(1, "10.0.0.1"), second), null).refusals())
        .singleElement()
        .asString()
        .contains(words.replace("node-state", "Skep does not answer"));
  }

  @Test
  void publicAddressesAreEncryptedUnlessTheHostsFindEachOtherInAPrivateNetwork() {
    List<HostFacts> apart =
        List.of(
            host(1, "203.0.113.1", "address 10.0.0.1"), host(2, "203.0.113.2", "address 10.0.0.2"));
    assertThat(plan(apart, null).steps())
        .extracting(Step::address)
        .containsExactly("203.0.113.1", "203.0.113.2");
    assertThat(plan(apart, null).encrypts()).isTrue();

    List<HostFacts> together =
        apart.stream()
            .map(host -> host.withValue(HostFacts.REACHED_AT, host.get("address")))
            .toList();
    assertThat(plan(together, null).steps())
        .extracting(Step::address)
        .containsExactly("10.0.0.1", "10.0.0.2");
    assertThat(plan(together, null).encrypts()).isFalse();
  }

  @Test
  void theEnginesOwnAddressesAreNotProbed() {
    HostFacts host =
        host(
            1,
            "203.0.113.1",
            "address 172.17.0.1",
            "address 10.1.0.7",
            "route docker0 000011AC 0000FFFF");

    assertThat(
            new AddressChoice(List.of(host, host(2, "203.0.113.2")), "", Optional.empty())
                .addressesToProbe(host))
        .containsExactly(new IpAddress("10.1.0.7"));
  }

  @Test
  void aPublicHostDoesNotJoinAPrivateSwarmUnasked() {
    Swarm swarm = new Swarm("s", OWN, List.of(node(1, true, "ready")), List.of());

    assertThat(plan(List.of(host(2, "203.0.113.2")), swarm).refusals())
        .singleElement()
        .asString()
        .contains("public address");
    assertThat(plan(List.of(host(2, "203.0.113.2", "address 10.0.0.2")), swarm).steps())
        .extracting(Step::address)
        .containsExactly("10.0.0.2");
  }

  @Test
  void aSwarmThatWasMadeByHandKeepsItsRoles() {
    List<ListedNode> nodes = List.of(node(1, true, "ready"), node(2, false, "ready"));
    List<HostFacts> third = List.of(host(3, "10.0.0.3"));

    SetupPlan own = plan(third, new Swarm("s", OWN, nodes, List.of()));
    assertThat(own.steps()).extracting(Step::joinMode).containsExactly(JoinMode.JOINS_AS_MANAGER);
    assertThat(own.promotions()).containsExactly(nodes.get(1));
    SetupPlan other = plan(third, new Swarm("s", Map.of(), nodes, List.of()));
    assertThat(other.steps()).extracting(Step::joinMode).containsExactly(JoinMode.JOINS_AS_WORKER);
    assertThat(other.promotions()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"never, false", "freely, false", "24h, true"})
  void aLostNodeIsRemovedOnlyIfNoSlotWouldStartEmpty(String policy, boolean isRefused) {
    Swarm swarm =
        new Swarm(
            "s",
            OWN,
            List.of(node(1, true, "ready"), node(2, true, "down"), node(3, true, "ready")),
            List.of(new SetupPlan.SlotData("db.1", "n2", policy)));

    for (SetupPlan plan :
        List.of(
            plan(List.of(host(2, "10.0.0.2")), swarm),
            plan(List.of(host(4, "10.0.0.4")), swarm, "h2"))) {
      assertThat(plan.lostNodes()).extracting(ListedNode::id).containsExactly("n2");
      assertThat(plan.steps())
          .extracting(Step::joinMode)
          .containsExactly(JoinMode.JOINS_AS_MANAGER);
      assertThat(plan.refusals()).hasSize(isRefused ? 1 : 0);
    }
    assertThat(plan(List.of(), swarm, "h1").refusals())
        .singleElement()
        .asString()
        .contains("a node that is down");
  }

  /** Each run is interrupted after a random number of joins, and hosts are added between runs. */
  @Test
  void anySequenceOfInterruptedRunsEndsLikeOneRun() {
    for (int seed = 0; seed < 300; seed++) {
      RandomGenerator random = Seeds.generator(seed);
      int total = 1 + random.nextInt(6);
      Map<String, ListedNode> nodes = new TreeMap<>();
      SetupPlan plan;
      int named = 0;
      do {
        named = Math.min(total, named + 1 + random.nextInt(3));
        List<HostFacts> hosts =
            hosts(named).stream()
                .map(
                    it ->
                        nodes.containsKey(it.hostname())
                            ? it.withValue(HostFacts.NODE_ID, nodes.get(it.hostname()).id())
                            : it)
                .toList();
        plan =
            plan(
                hosts,
                nodes.isEmpty()
                    ? null
                    : new Swarm("s", OWN, List.copyOf(nodes.values()), List.of()));
        assertThat(plan.refusals()).as("seed %d", seed).isEmpty();
        assertThat(plan.steps())
            .filteredOn(it -> it.joinMode() == JoinMode.CREATES)
            .hasSize(nodes.isEmpty() ? 1 : 0);
        Stream.concat(
                plan.steps().stream()
                    .filter(step -> step.joinMode() != JoinMode.IS_MEMBER)
                    .map(
                        step ->
                            Map.entry(
                                step.host().hostname(),
                                step.joinMode() != JoinMode.JOINS_AS_WORKER)),
                plan.promotions().stream().map(node -> Map.entry(node.name(), true)))
            .limit(random.nextInt(4))
            .forEach(
                it ->
                    nodes.put(
                        it.getKey(),
                        node(Integer.parseInt(it.getKey().substring(1)), it.getValue(), "ready")));
      } while (named < total
          || !plan.promotions().isEmpty()
          || plan.steps().stream().anyMatch(it -> it.joinMode() != JoinMode.IS_MEMBER));
      assertThat(nodes.values())
          .hasSize(total)
          .filteredOn(ListedNode::isManager)
          .hasSize(total < 3 ? 1 : 3);
    }
  }
}
