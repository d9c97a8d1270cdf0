package io.skep.multijvm;

import static io.skep.testbed.Wait.await;
import static io.skep.testbed.Wait.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.testbed.DockerCli;
import io.skep.testbed.EngineTest;
import io.skep.testbed.Ran;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Containers on three hosts reach each other and are reached from outside, as users see it with the
 * stock client: one manager and two workers, each with an engine of its own.
 */
@EngineTest
final class NetworksTest {
  private static final Duration LIMIT = Duration.ofSeconds(20);
  private static final int HOST_COUNT = 3;

  /** A web server that says who it is, and whom it sees. One page never comes. */
  private static final String SERVER =
      """
      mkdir -p /w/cgi-bin
      printf '#!/bin/sh\\necho\\necho $HOSTNAME $REMOTE_ADDR\\n' > /w/cgi-bin/who
      printf '#!/bin/sh\\necho yes > /w/asked\\nsleep 9999\\n' > /w/cgi-bin/never
      chmod +x /w/cgi-bin/*
      httpd -p 80 -h /w
      trap 'exit 0' TERM
      while :; do sleep 1000 & wait $!; done
      """;

  private static Swarm swarm;

  @BeforeAll
  static void start() {
    swarm = Swarm.start("net", HOST_COUNT, "skep.agent.sweep = 1h");
  }

  @AfterAll
  static void stop() {
    swarm.close();
  }

  @AfterEach
  void removeAll() {
    for (String service : docker(0).lines("service", "ls", "-q")) {
      docker(0).ok("service", "rm", service);
    }
    for (int i = 0; i < HOST_COUNT; i++) {
      for (String container : swarm.host(i).docker().lines("ps", "-aq", "--filter", "name=plain")) {
        swarm.host(i).docker().ok("rm", "-f", container);
      }
    }
    await()
        .ignoreExceptions()
        .until(() -> docker(0).run("network", "prune", "-f").exit() == 0 && overlays() == 0);
  }

  private static long overlays() {
    return docker(0).lines("network", "ls", "-q", "--filter", "driver=overlay").size() - 1L;
  }

  private static DockerCli docker(int host) {
    return swarm.docker(host);
  }

  private static String address(int host) {
    return swarm.host(host).address();
  }

  private static void serve(String name, int replicas, String... options) {
    List<String> command = new ArrayList<>(List.of("service", "create", "-q", "--detach"));
    command.addAll(List.of("--name", name, "--replicas", "" + replicas));
    command.addAll(List.of(options));
    command.addAll(List.of("busybox", "sh", "-c", SERVER));
    docker(0).ok(command.toArray(String[]::new));
    await().until(() -> running(name) == replicas);
  }

  /** Without the limit, a host that is still busy with the last test would get no task. */
  private static void serveOnEachHost(String name, String... options) {
    List<String> all = new ArrayList<>(List.of("--replicas-max-per-node", "1"));
    all.addAll(List.of(options));
    serve(name, HOST_COUNT, all.toArray(String[]::new));
  }

  private static long running(String service) {
    return docker(0)
        .lines(
            "service",
            "ps",
            "-f",
            "desired-state=running",
            "--format",
            "{{.CurrentState}}",
            service)
        .stream()
        .filter(state -> state.startsWith("Running"))
        .count();
  }

  /** Runs a command in the service's container on a host; returns its output. */
  private static String in(int host, String service, String command) {
    DockerCli engine = swarm.host(host).docker();
    String container = engine.lines("ps", "-q", "--filter", "name=^" + service + ".").getFirst();
    return engine.run("exec", container, "sh", "-c", command).out().strip();
  }

  /** Fetches a page from a host; returns an empty text if that fails. */
  private static String fetch(int host, String url) {
    List<String> command = List.of("curl", "-g", "-s", "-m", "5", url);
    return Ran.of(LIMIT, swarm.host(host).inside(command)).out().strip();
  }

  private static List<String> addresses(int host, String client, String name) {
    return in(host, client, "nslookup " + name)
        .lines()
        .filter(line -> line.startsWith("Address: ") && !line.contains("127.0.0.11"))
        .toList();
  }

  private static Set<String> servers(int host, String client, String url) {
    Set<String> seen = new HashSet<>();
    String repeated = "for i in $(seq 16); do wget -q -O - " + url + "; done";
    in(host, client, repeated).lines().forEach(line -> seen.add(line.split(" ")[0]));
    return seen;
  }

  /** Tasks are chosen at random, and a node hears of a ready one a moment after the managers. */
  private static void awaitAllServers(int host, String service) {
    await()
        .until(
            () ->
                servers(host, service, "http://" + service + "/cgi-bin/who").size() == HOST_COUNT);
  }

  @Test
  void servicesFindAndReachEachOtherOnAllHosts() {
    docker(0).ok("network", "create", "-d", "overlay", "back");
    docker(0).ok("network", "create", "-d", "overlay", "other");
    serveOnEachHost("db", "--network", "name=back,alias=store", "--hostname", "db-{{.Task.Slot}}");
    serveOnEachHost("rr", "--network", "back", "--endpoint-mode", "dnsrr");
    serve("far", 1, "--network", "other");
    for (int i = 0; i < HOST_COUNT; i++) {
      int host = i;
      await("host " + host)
          .untilAsserted(
              () -> {
                assertThat(addresses(host, "db", "tasks.db")).hasSize(3);
                assertThat(addresses(host, "db", "rr")).hasSize(3);
                assertThat(servers(host, "rr", "http://db-2/cgi-bin/who")).containsExactly("db-2");
                assertThat(servers(host, "rr", "http://db/cgi-bin/who")).hasSize(3);
                assertThat(servers(host, "rr", "http://store/cgi-bin/who")).hasSize(3);
              });
      assertThat(in(host, "db", "nslookup far || echo unknown")).endsWith("unknown");
    }
  }

  /**
   * The engine's resolver answered a host name with the tasks of its own node alone, and with the
   * option ndots it knew no service.
   */
  @Test
  void aHostNameThatIsSharedLeadsToAllItsHolders() {
    docker(0).ok("network", "create", "-d", "overlay", "back");
    serveOnEachHost("db", "--network", "back", "--hostname", "db", "--dns-option", "ndots:2");
    String id = swarm.host(2).docker().lines("ps", "-q", "--filter", "name=^db.").getFirst();
    await()
        .untilAsserted(
            () -> {
              assertThat(addresses(1, "db", "db."))
                  .as("the virtual IP and the tasks")
                  .hasSize(1 + HOST_COUNT);
              assertThat(addresses(1, "db", id + ".")).hasSize(1);
            });
  }

  /** A client that has spoken last, as on a websocket, kept a service down for its grace period. */
  @Test
  void anOpenConnectionDoesNotKeepASingleReplicaDown() throws IOException {
    serve("web", 1, "--publish", "8080:80", "--stop-grace-period", "1h");
    String pages = "http://" + address(0) + ":8080/cgi-bin/";
    String first = await().until(() -> fetch(1, pages + "who"), who -> !who.isEmpty());
    Process client = swarm.host(1).inside(List.of("curl", "-s", pages + "never")).start();
    await().until(() -> fetch(1, "http://" + address(0) + ":8080/asked").equals("yes"));
    assertThat(client.isAlive()).isTrue();
    docker(0).ok("service", "update", "--detach", "--force", "web");
    await().untilAsserted(() -> assertThat(fetch(1, pages + "who")).isNotIn("", first));
  }

  /** Hosts that let no plain packets of overlay networks through still carry encrypted ones. */
  @Test
  void anEncryptedNetworkSendsNothingInPlainText() {
    docker(0).ok("network", "create", "-d", "overlay", "plain-text");
    docker(0).ok("network", "create", "-d", "overlay", "--opt", "encrypted", "sealed");
    // A task that is replaced must not move to another host.
    serveOnEachHost("open", "--network", "plain-text");
    serveOnEachHost("closed", "--network", "sealed");
    awaitAllServers(0, "open");
    swarm
        .run(
            0,
            "nft '"
                + "add table inet wire; add chain inet wire in"
                + " { type filter hook prerouting priority -400; };"
                + " add rule inet wire in iifname eth0 udp dport 4789 drop"
                + "'")
        .orThrow();
    try {
      await()
          .untilAsserted(
              () ->
                  assertThat(servers(0, "closed", "http://closed/cgi-bin/who"))
                      .hasSize(HOST_COUNT));
      String tasks = docker(0).ok("service", "ps", "--no-trunc", "open");
      assertThat(addresses(0, "open", "tasks.open"))
          .hasSize(HOST_COUNT)
          .filteredOn(line -> in(0, "open", "ping -c 1 -W 1 " + line.substring(9)).contains(" 0% "))
          .as("the tasks that the one on this host still reaches, of\n%s", tasks)
          .hasSize(1);
    } finally {
      swarm.run(0, "nft delete table inet wire").orThrow();
    }
  }

  @Test
  void aPublishedPortIsOpenOnAllHostsAndTheTaskSeesItsClient() {
    String last = docker(2).ok("info", "-f", "{{.Swarm.NodeID}}");
    serve("web", 1, "--publish", "8080:80", "--constraint", "node.id==" + last);
    for (int through = 0; through < HOST_COUNT; through++) {
      String url = "http://" + address(through) + ":8080/cgi-bin/who";
      await()
          .untilAsserted(() -> assertThat(fetch(0, url)).endsWith("[::ffff:" + address(0) + "]"));
      assertThat(fetch(2, url)).as("from the task's own host").isNotEmpty();
    }
    assertThat(fetch(1, "http://localhost:8080/cgi-bin/who")).isNotEmpty();
    assertThat(in(2, "web", "wget -q -O - http://" + address(2) + ":8080/cgi-bin/who"))
        .as("the task's own port, on its own host")
        .isNotEmpty();
  }

  @Test
  void aNetworkCanHaveIpv6() {
    docker(0)
        .ok(
            "network",
            "create",
            "-d",
            "overlay",
            "--ipv6",
            "--subnet",
            "10.77.0.0/24",
            "--subnet",
            "fd77::/64",
            "six");
    serveOnEachHost("db", "--network", "six");
    await().untilAsserted(() -> assertThat(addresses(1, "db", "-type=aaaa tasks.db")).hasSize(3));
    assertThat(in(1, "db", "ping -6 -c 3 -i 0.2 db")).contains("0% packet loss");
  }

  /** Containers without a task take part, also those that are started on a worker. */
  @Test
  void plainContainersTakePart() {
    docker(0).ok("network", "create", "-d", "overlay", "--attachable", "back");
    serveOnEachHost("db", "--network", "back");
    docker(2)
        .ok(
            "run",
            "-d",
            "--name",
            "plain1",
            "--network",
            "back",
            "--network-alias",
            "friend",
            "busybox",
            "sh",
            "-c",
            SERVER);
    await()
        .untilAsserted(
            () -> {
              assertThat(in(0, "db", "wget -q -O - http://plain1/cgi-bin/who")).isNotEmpty();
              assertThat(in(1, "db", "wget -q -O - http://friend/cgi-bin/who")).isNotEmpty();
            });
    docker(1).ok("run", "-d", "--name", "plain2", "busybox", "sleep", "1000");
    docker(1).ok("network", "connect", "back", "plain2");
    await()
        .until(
            () ->
                docker(1)
                        .run("exec", "plain2", "wget", "-q", "-O", "-", "http://db/cgi-bin/who")
                        .exit()
                    == 0);
    docker(1).ok("rename", "plain2", "plain3");
    docker(2).ok("kill", "plain1");
    await()
        .untilAsserted(
            () -> {
              assertThat(addresses(0, "db", "plain3.")).hasSize(1);
              assertThat(addresses(0, "db", "friend.")).isEmpty();
            });
    docker(0).ok("service", "rm", "db");
    assertThat(docker(0).run("network", "rm", "back").err()).contains("is in use by container");
    docker(1).ok("network", "disconnect", "back", "plain3");
    docker(2).ok("rm", "-f", "plain1");
    docker(0).ok("network", "rm", "back");
  }

  @Test
  void whatSomebodyRemovesFromTheKernelComesBack() {
    docker(0).ok("network", "create", "-d", "overlay", "back");
    serveOnEachHost("web", "--network", "back", "--publish", "8080:80");
    for (String sabotage :
        List.of(
            // Not the whole ruleset: a Docker Engine does not restore its own rules.
            "nft delete table inet skep;" + " iptables -F DOCKER-USER; iptables -F INPUT",
            "ip link del vxm; for d in $(ls /proc/sys/net/ipv4/conf); do"
                + " case $d in vx*) ip link del $d;; esac; done",
            "for d in $(ls /proc/sys/net/ipv4/conf); do"
                + " case $d in vx*) ip neigh flush dev $d nud permanent;; esac; done",
            "ip rule del pref 100; ip route flush table all dev vxm proto boot",
            "ip link set eth0 down; ip link set eth0 up")) {
      Ran.of(swarm.host(0).inside(List.of("sh", "-c", sabotage)));
      await(sabotage)
          .untilAsserted(
              () -> {
                assertThat(servers(0, "web", "http://web/cgi-bin/who")).hasSize(3);
                for (int i = 0; i < 6; i++) {
                  assertThat(fetch(1, "http://" + address(0) + ":8080/cgi-bin/who")).isNotEmpty();
                }
              });
    }
  }

  /** Containers need the daemon neither for connections nor for names. */
  @Test
  void containersReachEachOtherByNameWithoutADaemon() {
    docker(0).ok("network", "create", "-d", "overlay", "back");
    serveOnEachHost("web", "--network", "back", "--publish", "8080:80");
    awaitAllServers(2, "web");
    // Within a second after a change, a daemon may not have left the last names yet.
    List<String> names =
        await()
            .until(() -> addresses(2, "web", "tasks.web"), all -> all.size() == HOST_COUNT)
            .stream()
            .map(a -> a.split(" ")[1])
            .toList();
    List<String> left = List.of("cat", "/run/skep-names.json");
    await()
        .during(Duration.ofSeconds(3)) // An address alone does not show that its names are there.
        .until(() -> names.stream().allMatch(Ran.of(swarm.host(2).inside(left)).out()::contains));
    swarm.daemon(2).kill9();
    try {
      await()
          .untilAsserted(
              () -> {
                assertThat(servers(2, "web", "http://web/cgi-bin/who")).hasSize(HOST_COUNT);
                assertThat(addresses(2, "web", "tasks.web")).hasSize(HOST_COUNT);
              });
      assertThat(fetch(0, "http://" + address(2) + ":8080/cgi-bin/who")).isNotEmpty();
    } finally {
      swarm.daemon(2).restart();
    }
    awaitAllServers(2, "web");
  }

  /** A second stand-in would outlive the next start, and answer old names beside the daemon. */
  @Test
  void oneStandInWaitsAfterChangesOfTheRole() {
    docker(0).ok("network", "create", "-d", "overlay", "back");
    serve("web", HOST_COUNT, "--network", "back");
    String name = swarm.host(2).name();
    List<String> changes =
        docker(2).ok("info", "-f", "{{.Swarm.ControlAvailable}}").equals("true")
            ? List.of("demote:false", "promote:true")
            : List.of("promote:true", "demote:false");
    for (String change : changes) {
      docker(0).ok("node", change.split(":")[0], name);
      await()
          .until(
              () ->
                  change.endsWith(":" + docker(2).ok("info", "-f", "{{.Swarm.ControlAvailable}}")));
    }
    docker(0).ok("service", "scale", "-d", "web=" + (HOST_COUNT + 1));
    await().until(() -> addresses(2, "web", "tasks.web").size() == HOST_COUNT + 1);
    List<String> count = List.of("sh", "-c", "grep -ls '[S]tandInNameServer' /proc/[0-9]*/cmdline");
    eventually(() -> assertThat(Ran.of(swarm.host(2).inside(count)).out()).hasLineCount(1));
  }

  /** A task leaves all balancers before it stops, and ends the requests that it has. */
  @Test
  void anUpdateUnderLoadLosesNoRequest() {
    serve("web", 3, "--publish", "8080:80", "--update-order", "start-first");
    String url = "http://" + address(0) + ":8080/cgi-bin/who";
    await().until(() -> !fetch(1, url).isEmpty());
    AtomicBoolean going = new AtomicBoolean(true);
    List<String> curl = List.of("curl", "-v", "--trace-time", "-sS", "-m", "5", url);
    List<CompletableFuture<List<Ran>>> clients = new ArrayList<>();
    for (int host = 0; host < HOST_COUNT; host++) {
      ProcessBuilder request = swarm.host(host).inside(curl);
      clients.add(
          CompletableFuture.supplyAsync(
              () -> Stream.iterate(request, _ -> going.get(), it -> it).map(Ran::of).toList(),
              task -> Thread.ofPlatform().start(task)));
    }
    docker(0).ok("service update -q --force --update-monitor 1s --detach=false web".split(" "));
    going.set(false);
    for (CompletableFuture<List<Ran>> client : clients) {
      assertThat(client.join()).isNotEmpty().filteredOn(ran -> ran.out().isBlank()).isEmpty();
    }
  }

  /** A host that leaves the swarm is as it was before. */
  @Test
  void nothingIsLeftOnAHostThatLeaves() {
    docker(0).ok("network", "create", "-d", "overlay", "back");
    serveOnEachHost("web", "--network", "back", "--publish", "8080:80");
    docker(2).ok("swarm", "leave");
    String left =
        """
        ip -o link | grep -E ' (ov|vx|skepmesh)'
        nft list tables | grep skep
        ip rule | grep fwmark
        ip addr show lo | grep 169.254
        iptables -S | grep -E 'vxm|skep'
        """;
    String found = Ran.of(swarm.host(2).inside(List.of("sh", "-c", left))).out();
    swarm.join(2);
    assertThat(found).isEmpty();
  }
}
