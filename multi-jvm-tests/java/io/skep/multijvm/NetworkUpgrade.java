package io.skep.multijvm;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.testbed.DockerCli;
import io.skep.testbed.Ran;
import io.skep.testbed.SkepDaemon;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Upgrades the networks of release 0.2.0 or later node by node, and goes back; those of 0.2.0 are
 * also moved to the present layout: {@code skep try-upgrade PREVIOUS/skep networks}. After each
 * step, all containers must reach each other by name, and all tasks must be reached through each
 * host.
 */
final class NetworkUpgrade {
  private static final PrintStream OUT = System.out;
  private static final String SERVER = "mkdir /w; hostname > /w/who; exec httpd -f -p 80 -h /w";
  private static final String MTU = " --opt com.docker.network.driver.mtu=1400";
  private static final int MANAGER = 0;
  private static final int WORKER = 1;

  private final Swarm swarm;
  private final List<String> services = new ArrayList<>();

  private NetworkUpgrade(Swarm swarm) {
    this.swarm = swarm;
  }

  static void run(Path previous) {
    try (Swarm swarm = Swarm.ofHosts(Member.Kind.SKEP, "m", "w")) {
      new NetworkUpgrade(swarm).steps(previous);
    }
  }

  private void steps(Path previous) {
    for (SkepDaemon daemon : swarm.daemons()) {
      daemon.environment("SKEP_NO_AOT", "1");
      daemon.environment("SKEP_JAVA_OPTS", Upgrade.MORE_CARRIERS);
      daemon.install(previous);
      daemon.restart();
    }
    swarm.init();
    swarm.join(WORKER);
    docker(MANAGER, "network create -d overlay --attachable back");
    docker(MANAGER, "network create -d overlay --internal --opt encrypted closed");
    docker(MANAGER, "network create -d overlay" + MTU + " small");
    serve("web", "--network back --network small --publish 8080:80");
    serve("db", "--network closed");
    docker(WORKER, "run -d --name plain --network back busybox sleep 9999");
    check("both nodes have the previous version");
    // The network "small" has the lowest MTU of those that "web" is in.
    int previousMtu = Collections.min(mtus("web", "eth*"));

    upgrade(WORKER);
    check("the worker is upgraded");
    docker(MANAGER, "network create -d overlay fresh");
    serve("late", "--network back --network fresh --publish 8081:80");
    check("a new task is in an old network and a new one");
    if (onHost(WORKER).isEmpty()) {
      backAndForth(previous);
    } else {
      moveOffTheHosts(previous);
    }

    swarm.daemon(MANAGER).skep("upgrade", "finish").orThrow();
    docker(MANAGER, "network create -d overlay" + MTU + " smaller");
    serve("last", "--network small --network smaller --publish 8082:80");
    check("the upgrade is finished");
    assertThat(mtus("last", "eth[01]"))
        .as("an old network keeps the meaning of its MTU")
        .containsExactlyInAnyOrder(previousMtu, 1350);
    await()
        .untilAsserted(
            () ->
                assertThat(swarm.daemon(MANAGER).skep("net", "check").out())
                    .startsWith("All is well"));
  }

  private void backAndForth(Path previous) {
    assertThat(swarm.run(WORKER, "ip route").out()).doesNotContain("169.254.");
    assertThat(swarm.daemon(MANAGER).skep("net", "check").out()).startsWith("All is well");
    install(WORKER, previous);
    check("the worker is back");
    upgrade(MANAGER);
    check("the manager is upgraded, and the worker is not");
    // A node of 0.3.0 cannot run all checks.
    boolean isPartial = swarm.daemon(MANAGER).skep("upgrade").orThrow().contains(" 0.3.0 ");
    await()
        .untilAsserted(
            () ->
                assertThat(swarm.daemon(MANAGER).skep("net", "check").out())
                    .startsWith(isPartial ? "No fault was found" : "All is well"));
    upgrade(WORKER);
    check("both are upgraded");
  }

  private void moveOffTheHosts(Path previous) {

    move(WORKER, () -> {});
    assertThat(onHost(WORKER)).isEmpty();
    check("the worker has the present layout, and the manager the previous version");

    move(WORKER, () -> install(WORKER, previous));
    check("the worker is back");

    upgrade(WORKER);
    upgrade(MANAGER);
    check("both are upgraded");
    await().untilAsserted(() -> assertThat(doctor()).contains("--availability drain", "plain"));
    OUT.print(doctor());
    move(WORKER, () -> {});
    move(MANAGER, () -> {});
    check("both have the present layout");
    assertThat(onHost(WORKER) + onHost(MANAGER)).isEmpty();
    assertThat(doctor()).doesNotContain("--availability drain");
  }

  private String docker(int host, String words) {
    return swarm.docker(host).ok(words.split(" "));
  }

  /** The MTU of each of the {@code interfaces} of a service's task on the worker. */
  private List<Integer> mtus(String service, String interfaces) {
    DockerCli engine = swarm.host(WORKER).docker();
    String task = engine.ok("ps", "-q", "--filter", "name=^" + service);
    String read = "cat /sys/class/net/" + interfaces + "/mtu";
    return engine.ok("exec", task, "sh", "-c", read).lines().map(Integer::valueOf).toList();
  }

  private String doctor() {
    return swarm.daemon(MANAGER).skep("doctor").out();
  }

  private void serve(String name, String options) {
    String words = "service create -qd --no-resolve-image --mode global --stop-signal KILL --name ";
    List<String> command = new ArrayList<>(List.of((words + name + " " + options).split(" ")));
    command.addAll(List.of("busybox", "sh", "-c", SERVER));
    swarm.docker(MANAGER).ok(command.toArray(String[]::new));
    services.add(name);
  }

  /** What a host has of the old layout. */
  private String onHost(int host) {
    return swarm
        .run(host, "ip -o addr | grep -e ' ov[0-9]' -e 169.254.53.53; ss -Hlntu sport = 53")
        .out();
  }

  private void upgrade(int host) {
    String before = swarm.host(host).docker().ok("ps", "-q");
    install(host, null);
    check("a daemon has restarted");
    assertThat(swarm.host(host).docker().ok("ps", "-q")).isEqualTo(before);
  }

  private void install(int host, @Nullable Path launcher) {
    swarm.daemon(host).install(launcher);
    swarm.daemon(host).stop();
    swarm.daemon(host).restart();
    await()
        .ignoreExceptions()
        .until(() -> docker(MANAGER, "node ls --format {{.Status}}").equals("Ready\nReady"));
  }

  /** Follows the manual's steps, which empty a node's networks for a moment. */
  private void move(int host, Runnable meanwhile) {
    String name = swarm.host(host).name();
    docker(MANAGER, "node update --availability drain " + name);
    if (host == WORKER) {
      docker(WORKER, "network disconnect back plain");
    }
    await().until(() -> swarm.run(host, "ip -o link | grep ' ov[0-9]'").out().isEmpty());
    meanwhile.run();
    docker(MANAGER, "node update --availability active " + name);
    if (host == WORKER) {
      docker(WORKER, "network connect back plain");
    }
  }

  private void check(String state) {
    await(state).untilAsserted(this::requireTraffic);
    OUT.println("traffic and names work: " + state);
  }

  private void requireTraffic() {
    for (int host : List.of(MANAGER, WORKER)) {
      for (String service : services) {
        assertThat(servers(host, service + ".", service))
            .as("%s from %d", service, host)
            .hasSize(2);
      }
      for (int port = 8080; port < 8080 + services.size() - 1; port++) {
        String curl = "curl -sf -m 2 http://" + swarm.host(host).address() + ":" + port + "/who;";
        assertThat(swarm.run(1 - host, curl.repeat(12)).out().lines().distinct())
            .as("port %d of %d", port, host)
            .hasSize(2);
      }
    }
    assertThat(servers(WORKER, "plain", "web")).as("web from plain").hasSize(2);
  }

  private List<String> servers(int host, String client, String service) {
    DockerCli engine = swarm.host(host).docker();
    String container = engine.ok("ps", "-q", "--filter", "name=^" + client);
    String fetch = "timeout 2 wget -qO- http://" + service + "/who || exit;";
    Ran ran = engine.run("exec", container, "sh", "-c", fetch.repeat(12));
    return ran.exit() == 0 ? ran.out().lines().distinct().toList() : List.of();
  }
}
