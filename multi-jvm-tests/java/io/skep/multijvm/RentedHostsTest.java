package io.skep.multijvm;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.testbed.EngineTest;
import io.skep.testbed.Ran;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Two hosts as a provider has them: behind a router with link-local services, with a strict filter
 * of the reverse path, a VPN's settings, a small MTU, and no usable {@code ip}.
 */
@EngineTest
@Tag("exhaustive")
final class RentedHostsTest {
  private static final String WELL = "All is well between 2 nodes.\n";
  private static final String MTU = " --opt com.docker.network.driver.mtu=";
  private static final String SERVER =
      "head -c 200000 /dev/zero > /tmp/large; echo small > /tmp/small; httpd -f -h /tmp";

  /** The second is that of the worker in the tunnel. */
  private static final List<String> OF_PROVIDER =
      List.of("169.254.180.7", "169.254.128.2", "169.254.100.1");

  private static Swarm swarm;

  @BeforeAll
  static void start() {
    swarm = Swarm.start("rent", 2);
    String router = swarm.host(0).address().replaceFirst("[0-9]+$", "253");
    outside("ip addr add " + router + "/24 dev br0").orThrow();
    OF_PROVIDER.forEach(address -> outside("ip addr add " + address + " dev br0").orThrow());
    onBoth(
        """
        ip route replace default via %s
        echo 1 | tee /proc/sys/net/ipv4/conf/*/rp_filter /proc/sys/net/ipv4/conf/all/src_valid_mark
        iptables -A OUTPUT -d 169.254.0.0/16 -p udp -j REJECT
        cp $(command -v ip) /run/ip
        for tool in ip bridge ss; do mount --bind /bin/false $(readlink -f $(command -v $tool)); done
        """
            .formatted(router));
  }

  @AfterAll
  static void stop() {
    swarm.close();
  }

  @AfterEach
  void clear() {
    onBoth(
        "nft delete table netdev broken; nft delete table inet broken; /run/ip link set eth0 mtu 1500");
    swarm.docker(0).run("service", "rm", "near", "far");
    for (String network : List.of("back", "sealed")) {
      await().until(() -> swarm.docker(0).run("network", "rm", "-f", network).exit() == 0);
    }
  }

  private static void onBoth(String script) {
    swarm.run(0, script).orThrow();
    swarm.run(1, script).orThrow();
  }

  private static Ran outside(String script) {
    return Ran.of(List.of("nsenter", "--net=" + swarm.lan().outside().file(), "sh", "-c", script));
  }

  private static String docker(String command) {
    return swarm.docker(0).ok(command.split(" "));
  }

  /** Runs near on the manager and far on the worker, both in a plain and an encrypted network. */
  private static void deploy(String option) {
    String removal = "echo y | docker -H " + swarm.docker(0).host() + " network rm ingress";
    await().until(() -> Ran.of(List.of("sh", "-c", removal)).exit() == 0);
    docker("network create -d overlay --ingress" + option + " ingress");
    docker("network create -d overlay" + option + " back");
    docker("network create -d overlay --opt encrypted" + option + " sealed");
    for (int host = 0; host < 2; host++) {
      String create =
          "service create -qd --name %s --constraint node.hostname==rent%d -p 808%2$d:80 -p 808%2$d:53/udp"
                  .formatted(host == 0 ? "near" : "far", host)
              + " --network back --network sealed --no-resolve-image --stop-signal KILL busybox sh -c";
      swarm
          .docker(0)
          .ok(
              Stream.concat(Stream.of(create.split(" ")), Stream.of(SERVER))
                  .toArray(String[]::new));
    }
    await().untilAsserted(() -> assertThat(sizes("small")).containsOnly("6"));
  }

  private static String inNear(String script) {
    String container = swarm.host(0).docker().ok("ps", "-qf", "name=near");
    return swarm.host(0).docker().run("exec", container, "sh", "-c", script).out().strip();
  }

  /** How many bytes of a file arrive over each network, and through the mesh both ways. */
  private static List<String> sizes(String file) {
    String fetch = "timeout 5 busybox wget -qO- http://%s/" + file + " | wc -c";
    return List.of(
        inNear(fetch.formatted("far.back")),
        inNear(fetch.formatted("far.sealed")),
        outside(fetch.formatted(swarm.host(0).address() + ":8081")).out().strip(),
        outside(fetch.formatted(swarm.host(1).address() + ":8080")).out().strip());
  }

  private static String check() {
    return swarm.daemon(0).skep("net", "check").out();
  }

  private static String mtus() {
    return inNear("cat /sys/class/net/eth[01]/mtu | sort | xargs");
  }

  private static String conditions() {
    return docker("node inspect -f {{.Status.Message}} rent0 rent1");
  }

  /** A veth pair would pass large packets on without splitting them, as no card does. */
  private static void losePacketsAbove(int size) {
    onBoth(
        """
        /run/ip link set eth0 gso_max_segs 1
        nft 'table inet broken { chain c { type filter hook prerouting priority -500;
          iifname eth0 ip protocol udp meta length > %d drop
          iifname eth0 ip frag-off & 0x3fff != 0 drop; }; }'
        """
            .formatted(size));
  }

  @Test
  void theProvidersServicesStayInReachAndTheCheckTriesTheRealWays() {
    deploy("");

    assertThat(sizes("large")).containsOnly("200000");
    for (String address : OF_PROVIDER) {
      String ping = "busybox ping -c 1 -W 5 " + address;
      assertThat(swarm.run(0, ping).out()).contains("1 packets received");
      assertThat(inNear(ping)).contains("1 packets received");
    }
    assertThat(check()).isEqualTo(WELL);

    swarm
        .run(1, "/run/ip rule add pref 1 iif docker_gwbridge ipproto tcp sport 80 blackhole")
        .orThrow();
    assertThat(check().lines().skip(1))
        .hasSize(2)
        .allMatch(
            line ->
                line.matches(
                    "rent. +rent1 +a client of the published port 8081/tcp gets no answer from far.1 .*"));
    swarm
        .run(
            1,
            "/run/ip rule del pref 1 blackhole; echo 0 > /proc/sys/net/ipv4/conf/eth0/forwarding")
        .orThrow();
    assertThat(check()).contains("forwarding is off on eth0");
    swarm.run(1, "echo 1 > /proc/sys/net/ipv4/conf/eth0/forwarding").orThrow();

    String device =
        "$(/run/ip -o -d link show type vxlan | grep -v -e vxm -e 169.254 | cut -d: -f2)";
    swarm
        .run(
            1,
            "nft \"table netdev broken { chain c { type filter hook ingress device "
                + device
                + " priority -9; meta length > 1000 drop; }; }\"")
        .orThrow();
    assertThat(check().lines().skip(1))
        .hasSize(2)
        .allMatch(
            line -> line.matches(".* full-sized packets between .* are lost in network back .*"));
    assertThat(swarm.run(1, "nft list tables; /run/ip link; /run/ip rule").out())
        .doesNotContain("probe", "198.51.100.253");

    CompletableFuture<String> broken = CompletableFuture.supplyAsync(RentedHostsTest::check);
    await().until(() -> swarm.run(1, "/run/ip rule").out().contains("198.51.100.253"));
    swarm.daemon(1).kill9();
    swarm.daemon(1).restart();
    assertThat(broken.join()).doesNotContain("All is well");
    await()
        .untilAsserted(
            () ->
                assertThat(swarm.run(1, "nft list tables; /run/ip link; /run/ip rule").out())
                    .doesNotContain("probe", "198.51.100.253"));
  }

  /** Each report takes a round of the leader's probes, which also ends the one before. */
  @Test
  void aClosedOverlayAndAPathThatLosesLargePacketsAreReportedUnasked() {
    deploy("");
    swarm
        .run(
            1,
            """
            nft 'table inet broken { chain c { type filter hook input priority 0;
              iifname eth0 udp dport 4789 drop; }; }'
            """)
        .orThrow();
    await()
        .untilAsserted(
            () ->
                assertThat(conditions())
                    .containsSubsequence(
                        "from rent1 on UDP port 4789", "from rent0 on UDP port 4789"));
    swarm.run(1, "nft delete table inet broken").orThrow();

    losePacketsAbove(1400);

    await()
        .untilAsserted(
            () ->
                assertThat(conditions().lines())
                    .hasSize(2)
                    .allMatch(line -> line.contains("mtu=1400") && !line.contains("UDP port")));
    assertThat(check().lines().skip(1)).hasSize(2).allMatch(line -> line.endsWith("mtu=1400"));

    clear();
    deploy(MTU + 1400);
    losePacketsAbove(1400);

    assertThat(mtus()).isEqualTo("1270 1350");
    assertThat(sizes("large")).containsOnly("200000");
    assertThat(check()).isEqualTo(WELL);
    await().untilAsserted(() -> assertThat(conditions()).isBlank());
  }

  @Test
  void routingRulesThatDivertOutsideClientsAreNamed() {
    deploy("");
    onBoth("/run/ip link add vpn up type bridge; /run/ip route add default dev vpn table 77");
    for (String packets : List.of("from 172.16.0.0/12", "iif eth0")) {
      swarm.run(1, "/run/ip rule add pref 5000 " + packets + " lookup 77").orThrow();
      String found = check();
      swarm.run(1, "/run/ip rule del pref 5000").orThrow();

      assertThat(found)
          .contains("divert the packets between clients on eth0 and tasks in docker_gwbridge");
    }
    assertThat(check()).isEqualTo(WELL);
    onBoth("/run/ip link del vpn");
  }

  @Test
  void lossByChanceIsNotBlamedOnSizesOrChecksums() {
    deploy("");
    onBoth(
        """
        nft 'table inet broken { chain c { type filter hook input priority 0;
          iifname eth0 udp dport 4789 numgen random mod 100 < 30 drop; }; }'
        """);

    assertThat(check().lines().skip(1))
        .hasSize(2)
        .allMatch(line -> line.contains("many packets are lost"));
  }

  @Test
  void runningTasksFollowTheSmallestHost() {
    deploy("");
    assertThat(mtus()).isEqualTo("1370 1450");

    swarm.run(1, "/run/ip link set eth0 mtu 1280").orThrow();
    losePacketsAbove(1280);

    await().untilAsserted(() -> assertThat(mtus()).isEqualTo("1150 1230"));
    await().untilAsserted(() -> assertThat(sizes("large")).containsOnly("200000"));
    assertThat(check()).isEqualTo(WELL);
  }
}
