package io.skep.multijvm.names;

import static io.skep.testbed.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.testbed.DockerCli;
import io.skep.testbed.EngineHost;
import io.skep.testbed.Lan;
import io.skep.testbed.NetworkNamespace;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Containers that have come into overlay networks in every way, on the hosts h0 and h1, and what
 * they see around them. Addresses are replaced by the names of their networks.
 */
final class Surroundings implements AutoCloseable {
  private static final String IDLE = " --stop-signal KILL busybox httpd -f";
  private static final String OWN_SERVER = "10.0.8.200";
  private static final List<String> TASKS = List.of("web", "published", "db", "self", "far");
  private static final List<String> PLAIN =
      List.of("plain", "both", "late", "moved", "left", "shut", "opened", "sharer");

  /** Takes the addresses of a name server in the overlay, of the LAN's router and of the host. */
  private static final String SCRIPT =
      """
      resolves() { nslookup -type=a "$@" 2>&1 | awk '/^Name/ {n=1} n && /^Address/ {print $2}'; }
      reaches() { if ping -c1 -W2 "$1" >/dev/null 2>&1; then echo yes; else echo no; fi; }
      echo interfaces: $(ip -o -4 addr | awk '$2 != "lo" {print $4}')
      echo eth0: $(ip -o -4 addr | awk '$2 == "eth0" {print $4}')
      echo default route: $(ip route | awk '$1 == "default" {print $3}')
      echo hostname -i: $(hostname -i)
      echo /etc/hosts: $(awk -v name="$(hostname)" '$2 == name {print $1}' /etc/hosts)
      echo web: $(resolves web.)
      echo tasks.web: $(resolves tasks.web.)
      echo db: $(resolves db.)
      echo outside name: $(resolves www.example.test.)
      echo named server: $(resolves web. "$1") / $(resolves www.example.test. "$1")
      echo LAN: $(reaches "$2")
      echo host: $(reaches "$3")
      """;

  private static final String INSPECTED =
      "{{.HostConfig.Dns}}{{range $k, $v := .NetworkSettings.Networks}}"
          + "{{if ne $k \"ingress\"}} {{$k}}:{{$v.Gateway}}"
          + "{{range $v.Aliases}}{{if eq . \"friend\"}} friend{{end}}{{end}}{{end}}{{end}}";

  private final List<EngineHost> hosts;
  private final List<DockerCli> nodes;
  private final List<OutsideNameServer> servers = new ArrayList<>();

  /** Uses the API of each node of a swarm; the first is the manager. */
  Surroundings(List<EngineHost> hosts, List<DockerCli> nodes) {
    this.hosts = hosts;
    this.nodes = nodes;
  }

  void deploy() {
    docker(0, "network create -d overlay --attachable --subnet 10.0.8.0/24 back");
    docker(0, "network create -d overlay --attachable --subnet 10.0.9.0/24 --internal closed");
    service("web --network back");
    service("published --network back -p 8080:80");
    service("db --network closed");
    service("self --network back --dns 127.0.0.1");
    service("far --network back --dns " + OWN_SERVER);
    await()
        .untilAsserted(
            () ->
                assertThat(docker(0, "service ls --format {{.Replicas}}").lines())
                    .containsOnly("1/1"));
    docker(1, "network create --subnet 192.168.8.0/24 local");
    run("server --network back --ip " + OWN_SERVER);
    run("plain --network back --network-alias friend -p 8081:80 --dns " + Lan.OUTSIDE);
    run("sharer --network container:plain");
    run("both --network back");
    docker(1, "network connect local both");
    run("late");
    docker(1, "network connect --alias friend back late");
    run("moved --network local");
    docker(1, "network connect back moved");
    docker(1, "network disconnect local moved");
    run("left --network back");
    docker(1, "network connect local left");
    docker(1, "network disconnect back left");
    run("shut --network closed");
    run("opened --network closed");
    docker(1, "network connect back opened");
    servers.add(new OutsideNameServer(NetworkNamespace.ofContainer(hosts.getLast(), "server")));
    servers.add(
        new OutsideNameServer(NetworkNamespace.ofContainer(hosts.getFirst(), task("self"))));
  }

  /** Returns what each container sees, by keys such as {@code late, default route}. */
  SortedMap<String, String> seen() {
    SortedMap<String, String> seen = new TreeMap<>();
    TASKS.forEach(name -> look(0, name, task(name), seen));
    PLAIN.forEach(name -> look(1, name, name, seen));
    String page = "http://" + hosts.getLast().address() + ":8081/etc/hostname";
    seen.put(
        "plain, port", "exit " + exit(0, "exec " + task("web") + " timeout 30 wget -O- " + page));
    seen.put("plain, ports", docker(1, "port plain").lines().findFirst().orElse(""));
    return seen;
  }

  private void look(int node, String name, String container, Map<String, String> seen) {
    String host = hosts.get(node).address();
    String[] command = {"exec", container, "sh", "-c", SCRIPT, "sh", OWN_SERVER, Lan.OUTSIDE, host};
    for (String line : nodes.get(node).lines(command)) {
      String[] parts = line.split(":", 2);
      seen.put(
          name + ", " + parts[0],
          Stream.of(general(parts[1]).split(" "))
              .filter(word -> !word.equals("ingress")) // Skep's mesh needs no such interface.
              .sorted()
              .collect(Collectors.joining(" ")));
    }
    seen.put(
        name + ", inspected", general(nodes.get(node).ok("inspect", "-f", INSPECTED, container)));
  }

  private static String general(String text) {
    return text.strip()
        .replaceAll("10\\.0\\.0\\.[\\d/]+", "ingress")
        .replaceAll("10\\.0\\.8\\.[\\d/]+", "back")
        .replaceAll("10\\.0\\.9\\.[\\d/]+", "closed")
        .replaceAll("192\\.168\\.8\\.[\\d/]+", "local")
        .replaceAll("172\\.17\\.0\\.[\\d/]+", "bridge")
        .replaceAll("172\\.\\d+\\.0\\.[\\d/]+", "gateway");
  }

  private String task(String service) {
    return docker(0, "ps -q -f label=com.docker.swarm.service.name=" + service);
  }

  private void service(String options) {
    String where = " --constraint node.hostname==h0";
    docker(0, "service create -d --no-resolve-image --name " + options + where + IDLE);
  }

  private void run(String options) {
    String command = options.startsWith("sharer") ? IDLE.replace("httpd -f", "sleep 1d") : IDLE;
    docker(1, "run -d --name " + options + command);
  }

  private int exit(int node, String command) {
    return nodes.get(node).run(command.split(" ")).exit();
  }

  private String docker(int node, String command) {
    return nodes.get(node).ok(command.split(" "));
  }

  @Override
  public void close() throws IOException {
    for (OutsideNameServer server : servers) {
      server.close();
    }
  }
}
