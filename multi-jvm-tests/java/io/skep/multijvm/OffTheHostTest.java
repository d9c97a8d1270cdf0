package io.skep.multijvm;

import static io.skep.testbed.Wait.await;
import static io.skep.testbed.Wait.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.testbed.DockerCli;
import io.skep.testbed.EngineTest;
import io.skep.testbed.Ran;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Overlay networks and their hosts leave each other alone. The network {@code back} has the subnet
 * of the hosts' LAN, and its gateway has the manager's address.
 */
@EngineTest
@Tag("exhaustive")
final class OffTheHostTest {

  /** A web server that says whom it sees. */
  private static final String SERVER =
      """
      mkdir -p /w/cgi-bin
      printf '#!/bin/sh\\necho\\necho $REMOTE_ADDR\\n' > /w/cgi-bin/who
      chmod +x /w/cgi-bin/who
      exec httpd -f -p 80 -h /w
      """;

  /** What a host has, without counters and without the engine's own bridge, which is idle. */
  private static final String SURVEY =
      """
      ip -br addr; ip route show table all; ip -4 rule; ip -6 rule
      ss -Hlntu sport = 53
      nft list tables | grep -v 'table ip6\\? \\(filter\\|nat\\|raw\\)$'
      iptables -S; ip6tables -S DOCKER-USER; iptables -t nat -S
      cd /proc/sys/net; grep . ipv4/ip_forward ipv6/conf/*/forwarding ipv6/conf/*/accept_ra
      grep -ls 'skep_namespace_o[f]' /proc/[0-9]*/environ
      """;

  private static Swarm swarm;
  private static String before;
  private static String virtualIp;

  @BeforeAll
  static void start() {
    swarm = Swarm.start("off", 2);
    await().until(() -> swarm.run(1, "ip -6 addr show tentative").out().isBlank());
    before = swarm.run(1, SURVEY).out();
    docker(0, "network create -d overlay --attachable --subnet 10.202.0.0/24 back");
    serve("web --network back --publish 8080:80");
    String id = docker(0, "network inspect -f {{.Id}} back");
    virtualIp =
        docker(
                0,
                "service inspect -f",
                "{{range .Endpoint.VirtualIPs}}{{println .NetworkID .Addr}}{{end}}",
                "web")
            .lines()
            .filter(line -> line.startsWith(id))
            .map(line -> line.split("[ /]")[1])
            .findFirst()
            .orElseThrow();
  }

  @AfterAll
  static void stop() {
    swarm.close();
  }

  /** Runs the client with words, and with further arguments that may hold blanks. */
  private static String docker(int host, String words, String... more) {
    return swarm
        .docker(host)
        .ok(Stream.concat(Stream.of(words.split(" ")), Stream.of(more)).toArray(String[]::new));
  }

  private static void serve(String options) {
    docker(
        0,
        "service create -qd --no-resolve-image --mode global --stop-signal KILL --name "
            + options
            + " busybox sh -c",
        SERVER);
    awaitTasks(options.split(" ")[0]);
  }

  private static void awaitTasks(String service) {
    await()
        .until(
            () -> docker(0, "service ls --format {{.Replicas}} -f name=" + service).equals("2/2"));
  }

  /** Runs a command in a container of the worker. */
  private static String in(String name, String command) {
    DockerCli engine = swarm.host(1).docker();
    String container = engine.lines("ps", "-q", "--filter", "name=^" + name).getFirst();
    Ran ran = engine.run("exec", container, "sh", "-c", command);
    return (ran.out() + ran.err()).strip();
  }

  private static String who(String server) {
    return "timeout 5 wget -qO- http://" + server + "/cgi-bin/who";
  }

  @Test
  void theHostHasNothingInTheSubnetAndNothingAfterItLeaves() {
    String own = swarm.host(1).address();
    String during = swarm.run(1, "ip -o addr; ip route show table all").out();
    assertThat(during.lines().filter(line -> line.contains("10.202.0.")))
        .isNotEmpty()
        .allMatch(line -> line.contains("eth0"));
    assertThat(swarm.run(1, "ss -Hlntu sport = 53").out()).isEmpty();
    assertThat(swarm.run(0, "ip neigh flush all; busybox ping -c 1 -W 5 " + own).exit()).isZero();

    docker(1, "swarm leave");
    try {
      eventually(() -> assertThat(swarm.run(1, SURVEY).out()).isEqualTo(before));
    } finally {
      await().ignoreExceptions().until(() -> docker(0, "node rm off1").equals("off1"));
      swarm.join(1);
      awaitTasks("web");
    }
  }

  @Test
  void aClientInTheSubnetOfAnOverlayReachesAPublishedPort() {
    String curl = "curl -s -m 5 http://" + swarm.host(1).address() + ":8080/cgi-bin/who";
    String own = "[::ffff:" + swarm.host(0).address() + "]";

    // The task on the client's own host sees another address.
    eventually(() -> assertThat(swarm.run(0, curl).out().strip()).isEqualTo(own));
  }

  @Test
  void port53IsFreeForContainers() {
    docker(1, "run -d --name hole --network back -p 53:80 -p 53:53/udp busybox sh -c", SERVER);
    try {
      String curl = "curl -s -m 5 http://" + swarm.host(1).address() + ":53/cgi-bin/who";
      eventually(() -> assertThat(swarm.run(0, curl).out()).contains(swarm.host(0).address()));
      assertThat(in("hole", "nslookup -type=a web.")).contains(virtualIp);
    } finally {
      docker(1, "rm -f hole");
    }
  }

  @Test
  void anInternalNetworkReachesNeitherItsHostNorOthers() throws IOException {
    docker(0, "network create -d overlay --attachable --internal --subnet 10.9.0.0/24 closed");
    docker(1, "run -d --name shut --network closed --cap-add NET_ADMIN busybox sleep 999");
    String listener =
        swarm.run(1, "busybox httpd -f -p 7777 >/dev/null 2>&1 & echo $!").out().strip();
    try {
      String own = swarm.host(1).address();
      eventually(
          () -> assertThat(swarm.run(0, "curl -si -m 5 " + own + ":7777").out()).contains("404"));

      assertThat(in("shut", "nslookup -type=a www.example.test.")).contains("SERVFAIL");
      assertThat(in("shut", who("10.9.0.1:7777"))).contains("refused");
      assertThat(in("shut", who(own + ":7777"))).doesNotContain("404");
      assertThat(in("shut", "ip route add 10.202.0.0/24 via 10.9.0.1; " + who(virtualIp)))
          .doesNotContain("::ffff");
    } finally {
      swarm.run(1, "kill " + listener);
      docker(1, "rm -f shut");
    }
  }

  /** Without a daemon, a container stays as it is in its first moment. */
  @Test
  void aContainerWithoutRulesOfItsOwnReachesVirtualIpsUnderItsOwnAddress() {
    docker(1, "create --name early --network back --ip 10.202.0.77 busybox sleep 999");
    await().until(() -> swarm.run(1, "cat /run/skep-names.json").out().contains("10.202.0.77"));
    swarm.daemon(1).kill9();
    try {
      swarm.host(1).docker().ok("start", "early");

      // Enough of them to reach the task on each host.
      eventually(
          () ->
              assertThat(in("early", (who(virtualIp) + ";").repeat(12)).lines())
                  .hasSize(12)
                  .containsOnly("[::ffff:10.202.0.77]"));
      assertThat(in("early", "ping -c 1 -W 5 " + virtualIp)).contains(" 0% packet loss");
      eventually(() -> assertThat(in("early", who("web"))).isEqualTo("[::ffff:10.202.0.77]"));
    } finally {
      swarm.daemon(1).restart();
      swarm.host(1).docker().ok("rm", "-f", "early");
    }
  }

  /** Some engines forward no query from an internal network. */
  @Test
  void aContainerWithoutRulesOfItsOwnFindsNamesInAnInternalNetwork() {
    docker(0, "network create -d overlay --attachable --internal --subnet 10.9.7.0/24 vault");
    serve("store --network vault");
    docker(1, "create --rm --name hasty --network vault --ip 10.9.7.77 busybox sleep 999");
    await().until(() -> swarm.run(1, "cat /run/skep-names.json").out().contains("10.9.7.77"));
    swarm.daemon(1).kill9();
    try {
      swarm.host(1).docker().ok("start", "hasty");
      eventually(() -> assertThat(in("hasty", who("store"))).isEqualTo("[::ffff:10.9.7.77]"));
      assertThat(in("hasty", "nslookup -type=a www.example.test. 10.9.7.1")).contains("SERVFAIL");
    } finally {
      swarm.daemon(1).restart();
      swarm.host(1).docker().ok("rm", "-f", "hasty");
      docker(0, "service rm store");
    }
  }

  @Test
  void aContainerThatRoutesForOthersTakesThemToVirtualIps() {
    docker(
        1,
        "run -d --name vpn --network back --ip 10.202.0.78 --sysctl net.ipv4.ip_forward=1 busybox sleep 999");
    try {
      String client =
          """
          in_vpn() { nsenter -t %s -n "$@"; }
          ip netns del behind 2>/dev/null; ip netns add behind
          in_vpn ip link add tun type veth peer name eth0 netns behind
          in_vpn sh -c 'ip addr add 192.0.2.1/24 dev tun; ip link set tun up
            iptables -t nat -A POSTROUTING -s 192.0.2.0/24 -j MASQUERADE'
          ip netns exec behind sh -c 'ip addr add 192.0.2.2/24 dev eth0; ip link set eth0 up
            ip route add default via 192.0.2.1; curl -s -m 5 http://%s/cgi-bin/who'
          in_vpn ip link del tun; ip netns del behind
          """
              .formatted(docker(1, "inspect -f {{.State.Pid}} vpn"), virtualIp);

      eventually(
          () -> assertThat(swarm.run(1, client).out().strip()).isEqualTo("[::ffff:10.202.0.78]"));
    } finally {
      docker(1, "rm -f vpn");
    }
  }

  /** The engine knows all of these containers in the gateway network. */
  @Test
  void namesLeadOnlyIntoAContainersOwnNetworks() {
    docker(0, "network create -d overlay --attachable --subnet 10.9.1.0/24 other");
    docker(1, "network create --internal --subnet 10.9.2.0/24 local");
    String idle = " --stop-signal KILL busybox sleep 999";
    String first = " busybox nslookup -timeout=1 -type=a ";
    try {
      docker(1, "run -d --name app --network back" + idle);
      docker(1, "network connect local app");
      docker(1, "create --name job --network back" + first + "peer.");
      docker(1, "run -d --name store --network local --network-alias db --ip 10.9.2.5" + idle);
      docker(1, "run -d --name peer --network back --ip 10.202.0.150" + idle);
      docker(1, "run -d --name stranger --hostname db --network other" + idle);

      assertThat(docker(1, "start -a job")).contains("10.202.0.150");
      assertThat(docker(1, "run --rm --network back" + first + "peer.")).contains("10.202.0.150");
      eventually(
          () -> {
            assertThat(in("app", "nslookup -type=a db.")).contains("Address: 10.9.2.5");
            assertThat(in("app", "nslookup -timeout=1 -type=a stranger.")).doesNotContain("Name:");
          });
    } finally {
      swarm.docker(1).run("rm", "-f", "app", "job", "store", "peer", "stranger");
      docker(1, "network rm local");
    }
  }

  /** The engine kept the old settings of such a container, and said nothing. */
  @Test
  void aStoppedContainerTakesNewSettingsInANetworkThatItHas() {
    String idle = " --stop-signal KILL busybox sleep 999";
    String seen = "inspect -f {{.NetworkSettings.Networks.back.Aliases}} late";
    try {
      docker(0, "run -d --name asker --network back --ip 10.202.0.160" + idle);
      docker(1, "create --name late --network back --network-alias first --ip 10.202.0.161" + idle);
      docker(1, "network connect --alias second --ip 10.202.0.162 back late");
      Ran taken = swarm.docker(1).run("network", "connect", "--ip", "10.202.0.160", "back", "late");
      assertThat(taken.err()).contains("10.202.0.160");
      docker(1, "start late");

      assertThat(docker(1, seen)).contains("second").doesNotContain("first");
      eventually(
          () ->
              assertThat(swarm.docker(0).run("exec", "asker", "ping", "-c1", "-W1", "second").out())
                  .contains("bytes from 10.202.0.162"));
      docker(0, "run --rm --network back --ip 10.202.0.161 busybox true");
      assertThat(swarm.docker(1).run("network", "connect", "back", "late").err())
          .contains("late is already attached to network back");
    } finally {
      swarm.docker(0).run("rm", "-f", "asker");
      swarm.docker(1).run("rm", "-f", "late");
    }
  }

  @Test
  void tasksThatStartTogetherKnowEachOthersHostNamesInTheirFirstMoment() {
    docker(
        0,
        "service create -qd --no-resolve-image --name group --replicas 3 --network back"
            + " --hostname n{{.Task.Slot}} --constraint node.role==worker --stop-signal KILL busybox sleep 999");
    try {
      DockerCli engine = swarm.host(1).docker();
      await().until(() -> engine.lines("ps", "-q", "-f", "name=group").size() == 3);

      String links = "{{json .NetworkSettings.Networks.docker_gwbridge.Links}}";
      assertThat(engine.lines("ps", "-q", "-f", "name=group"))
          .map(container -> engine.ok("inspect", "-f", links, container))
          .allSatisfy(each -> assertThat(each).contains(":n1\"", ":n2\"", ":n3\""));
    } finally {
      docker(0, "service rm group");
    }
  }

  @Test
  void aRemovedNetworkOfPlainContainersIsGone() {
    docker(0, "network create -d overlay --attachable gone");
    docker(0, "run --name brief --network gone busybox true");
    docker(0, "rm brief");

    docker(0, "network rm gone");

    assertThat(swarm.docker(0).run("network", "inspect", "gone").err()).contains("not found");
    eventually(
        () ->
            assertThat(swarm.host(0).docker().lines("network", "ls", "--format", "{{.Name}}"))
                .doesNotContain("gone"));
  }

  @Test
  void theGatewaysComeBack() {
    String inside = "nsenter -t $(cat /run/skep-namespace.pid) -n ";
    String bridge = swarm.run(1, inside + "ip -o route get 10.202.0.9").out().split(" ")[2];
    for (String sabotage :
        List.of(
            "kill -9 $(cat /run/skep-namespace.pid); ip link del " + bridge.replace("ov", "skep"),
            inside
                + "sh -c 'ip addr flush dev "
                + bridge
                + "; nft flush ruleset'; ip link set "
                + bridge
                + " arp on",
            "nft delete table netdev skep_overlays")) {
      swarm.run(1, sabotage);

      eventually(
          () -> {
            assertThat(in("web", "nslookup -type=a web. 10.202.0.1"))
                .as(sabotage)
                .contains(virtualIp);
            assertThat(swarm.run(1, inside + "nft list ruleset").out()).contains(virtualIp);
            assertThat(swarm.run(1, "ip link show " + bridge).out()).contains("NOARP");
            assertThat(swarm.run(1, "nft list tables | grep skep_overlays").out()).hasLineCount(1);
          });
    }
  }
}
