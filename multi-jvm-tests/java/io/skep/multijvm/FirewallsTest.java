package io.skep.multijvm;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.skep.testbed.EngineTest;
import io.skep.testbed.Ran;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * With real firewalls on a worker, {@code skep net check} names exactly the traffic that fails, and
 * its commands make it pass.
 */
@EngineTest
@Tag("exhaustive")
final class FirewallsTest {
  private static final List<String> NO_IPTABLES = List.of("--iptables=false", "--ip6tables=false");
  private static final String ON_WORKER = "on wall1: ";

  private static Swarm swarm;
  private static FirewalledHost worker;

  /** A kind of traffic, and the words of findings about it. */
  private enum Traffic {
    FIRST_PACKETS("first packets"),
    ENCRYPTED("encrypted networks"),
    OUTBOUND("to the outside"),
    MESH("published ports");

    final String words;

    Traffic(String words) {
      this.words = words;
    }
  }

  @BeforeAll
  static void start() {
    swarm = Swarm.start("wall", 2);
    for (int host = 0; host < 2; host++) {
      swarm.run(host, "ip addr add fd00:202::%d/64 dev eth0 nodad".formatted(host + 1)).orThrow();
    }
    outside("ip addr add fd00:202::fe/64 dev br0 nodad").orThrow();
    worker = FirewalledHost.of(swarm.host(1));
    swarm.docker(0).ok("network", "create", "-d", "overlay", "--attachable", "back");
    swarm.docker(0).ok("network", "create", "-d", "overlay", "--opt", "encrypted", "sealed");
    serve("far", 0, "--network back --network sealed -p 8080:80");
    serve("near", 1, "--network back --network sealed -p 8081:80");
    serve("alone", 1, "-p 8082:80");
  }

  private static void serve(String name, int host, String options) {
    String command =
        "service create -qd --name %s --constraint node.hostname==wall%d %s"
                .formatted(name, host, options)
            + " --no-resolve-image --stop-signal KILL --restart-delay 1s busybox httpd -f -h /etc";
    swarm.docker(0).ok(command.split(" "));
  }

  @AfterAll
  static void stop() {
    swarm.close();
  }

  @Test
  void ufwNeedsLittleButThePortsBetweenNodes() throws IOException {
    mend(FirewalledHost.UFW, List.of(), "ufw ");
  }

  @Test
  void firewalldMustTrustTheTunnel() throws IOException {
    mend(FirewalledHost.FIREWALLD, List.of(), "firewall-cmd ", Traffic.ENCRYPTED);
  }

  @Test
  void nftablesThatDropsAllNeedsRulesForAll() throws IOException {
    mend(FirewalledHost.NFTABLES, List.of(), "nft ", Traffic.values());
  }

  @Test
  void nftablesMayUseTheTableOfIptables() throws IOException {
    String rules = FirewalledHost.NFTABLES.replace("inet filter", "ip filter");
    mend(rules, List.of(), "nft ", Traffic.values());
  }

  @Test
  void legacyIptablesNeedsLittleButThePortsBetweenNodes() throws IOException {
    mend(FirewalledHost.LEGACY, List.of(), "iptables-legacy ");
  }

  @Test
  void anEngineThatLeavesUfwAloneNeedsRulesForAllThatIsForwarded() throws IOException {
    mend(
        FirewalledHost.UFW,
        NO_IPTABLES,
        "ufw ",
        Traffic.FIRST_PACKETS,
        Traffic.OUTBOUND,
        Traffic.MESH);
  }

  @Test
  void anEngineThatLeavesFirewalldAloneNeedsItsBridgesTrusted() throws IOException {
    mend(
        FirewalledHost.FIREWALLD,
        NO_IPTABLES,
        "firewall-cmd ",
        Traffic.FIRST_PACKETS,
        Traffic.ENCRYPTED,
        Traffic.OUTBOUND);
  }

  private static void mend(String firewall, List<String> engine, String program, Traffic... stopped)
      throws IOException {
    worker.restartWith(firewall, engine);
    await().until(() -> !container("near").isEmpty() && !container("alone").isEmpty());
    List<JsonNode> ports =
        await()
            .until(
                FirewallsTest::faults,
                all -> all.stream().anyMatch(it -> says(it, "UDP port 4790")))
            .stream()
            .filter(fault -> says(fault, "UDP port"))
            .toList();
    assertThat(ports).hasSize(2).allMatch(fault -> remedy(fault).startsWith(ON_WORKER + program));
    ports.forEach(FirewallsTest::follow);

    Set<Traffic> failing = EnumSet.noneOf(Traffic.class);
    failing.addAll(List.of(stopped));
    // An engine before 27 leaves ip6tables alone, and so has no chain for Skep's rules there.
    if (swarm
            .run(1, "ip6tables -S | grep -x -e '-P FORWARD DROP' && ! ip6tables -S DOCKER-USER")
            .exit()
        == 0) {
      failing.add(Traffic.MESH);
    }
    // Such an engine also puts no internal bridge into its zone.
    if (swarm
            .run(
                1, "firewall-cmd --state && ! firewall-cmd --get-active-zones | grep -w 'ov[0-9]*'")
            .exit()
        == 0) {
      failing.add(Traffic.FIRST_PACKETS);
    }
    List<JsonNode> found =
        await("findings about " + failing)
            .until(FirewallsTest::faults, all -> Set.copyOf(named(all)).equals(failing));
    // Whether a container is quicker than its rules is a matter of chance.
    failing.remove(Traffic.FIRST_PACKETS);
    await().untilAsserted(() -> assertThat(failing()).isEqualTo(failing));

    found.forEach(FirewallsTest::follow);
    assertThat(swarm.daemon(0).skep("net", "check").out())
        .isEqualTo("All is well between 2 nodes.\n");
    await().untilAsserted(() -> assertThat(failing()).isEmpty());
    swarm
        .docker(1)
        .ok("run --rm --network back busybox timeout 20 wget -qO- http://far/group".split(" "));
  }

  private static List<JsonNode> faults() throws IOException {
    JsonNode answer =
        new ObjectMapper().readTree(swarm.daemon(0).skep("net", "check", "--json").out());
    assertThat(answer.path("unchecked")).isEmpty();
    return answer.path("faults").valueStream().toList();
  }

  private static boolean says(JsonNode fault, String words) {
    return fault.path("problem").asText().contains(words);
  }

  private static String remedy(JsonNode fault) {
    return fault.path("remedy").asText();
  }

  private static void follow(JsonNode fault) {
    assertThat(remedy(fault)).as(fault.toString()).startsWith(ON_WORKER);
    worker.run(remedy(fault).substring(ON_WORKER.length()));
  }

  private static List<Traffic> named(List<JsonNode> faults) {
    return Stream.of(Traffic.values())
        .filter(traffic -> faults.stream().anyMatch(fault -> says(fault, traffic.words)))
        .toList();
  }

  private static Set<Traffic> failing() {
    Set<Traffic> failing = EnumSet.noneOf(Traffic.class);
    assertThat(fromNear("far.back")).as("the overlay network").isTrue();
    if (!fromNear("far.sealed")) {
      failing.add(Traffic.ENCRYPTED);
    }
    // The manager knows no way to the worker's bridges, so this needs masquerading.
    if (!fromNear(swarm.host(0).address() + ":8080")) {
      failing.add(Traffic.OUTBOUND);
    }
    List<String> hosts = new ArrayList<>(List.of("[fd00:202::1]", "[fd00:202::2]"));
    swarm.hosts().forEach(host -> hosts.add(host.address()));
    Ran mesh =
        outside(
            """
            for host in '%s'; do
              for port in 8080 8081 8082; do
                timeout 3 busybox wget -qO- "http://$host:$port/group" || exit
              done
            done
            """
                .formatted(String.join("' '", hosts)));
    if (mesh.exit() != 0) {
      failing.add(Traffic.MESH);
    }
    return failing;
  }

  private static String container(String service) {
    return swarm.host(1).docker().ok("ps", "-qf", "name=" + service);
  }

  private static boolean fromNear(String server) {
    String command =
        "exec %s timeout 3 wget -qO- http://%s/group".formatted(container("near"), server);
    return swarm.host(1).docker().run(command.split(" ")).exit() == 0;
  }

  private static Ran outside(String script) {
    return Ran.of(List.of("nsenter", "--net=" + swarm.lan().outside().file(), "sh", "-c", script));
  }
}
