package io.skep.multijvm.host;

import static io.skep.multijvm.host.Site.MANAGER;
import static io.skep.multijvm.host.Site.VM;
import static io.skep.testbed.Wait.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.testbed.Lan;
import io.skep.testbed.Ran;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.regex.Pattern;

/**
 * Asks what clients and tasks see of virtual IPs and of the routing mesh. Each connection is
 * balanced on the virtual machine, because the manager's kernel may have no IPVS.
 */
final class Survey {
  private static final String MTU = "--opt com.docker.network.driver.mtu=1300";
  private static final String ENCRYPTED = "--opt encrypted";
  private static final List<String> OPTIONS = List.of(MTU, ENCRYPTED, MTU + " " + ENCRYPTED);
  private static final Pattern ADDRESS = Pattern.compile("(\\d+\\.\\d+\\.\\d+\\.)(\\d+)");

  private final Site site;
  private final String node;
  private final Map<String, String> names = new HashMap<>();
  private final Map<String, String> answers = new LinkedHashMap<>();

  Survey(Site site) {
    this.site = site;
    this.node = site.address(VM);
  }

  /** Returns the answers by their questions. */
  Map<String, String> run() {
    deploy();
    Probe client = site.in(VM, "client");
    Probe outside = site.outside();
    eventually(() -> assertThat(client.ask("tcp far:80")).startsWith("far.1"));
    eventually(() -> assertThat(outside.ask("tcp " + node + ":8010")).startsWith("far.1"));

    site.say("connections that fall silent");
    Executor thread = Thread.ofPlatform().daemon()::start;
    var silentInside = CompletableFuture.supplyAsync(() -> silent(client, "far:82"), thread);
    var silentOutside =
        CompletableFuture.supplyAsync(() -> silent(outside, node + ":8012"), thread);
    site.say("virtual IPs");
    virtualIps(client);
    site.say("routing mesh");
    mesh(outside);
    ownNode(client);
    site.say("devices");
    devices(client);
    site.say("waiting for the silent connections, which take 16 minutes");
    note("virtual IP", silentInside.join());
    note("mesh", silentOutside.join());
    site.say("other ingress networks");
    OPTIONS.forEach(this::ingress);
    return answers;
  }

  private void deploy() {
    site.say("services");
    site.docker("network create -d overlay --subnet 10.11.0.0/24 back");
    site.serve("client", VM, "--network back");
    site.serve("near", VM, "--network back -p 8000:80 -p 8000:80/udp -p 8009:99 -p 8009:99/udp");
    site.serve(
        "far", MANAGER, "--network back -p 8010:80 -p 8010:80/udp -p 8012:82 -p 8012:82/udp");
    site.serve("many", MANAGER, "--network back --replicas 3 -p 8020:80 -p 8020:80/udp");
    site.serve("none", MANAGER, "--network back --replicas 0 -p 8030:80 -p 8030:80/udp");
    site.serve("alone", VM, "-p 8040:80");
    site.awaitTasks();
    names.put(Lan.OUTSIDE, "OUTSIDE");
    names.put(node, "NODE");
    names.put(site.address("client", "back"), "CLIENT");
    names.put(site.address("near", "back"), "NEAR");
  }

  private void virtualIps(Probe client) {
    String none = virtualIp("none");
    names.put(none, "VIRTUAL-IP");
    Map<String, String> asked = new LinkedHashMap<>();
    both(asked, "task on this node", "near:80");
    both(asked, "task on another node", "far:80");
    both(asked, "the client's own service", "client:80");
    both(asked, "closed port", "far:99");
    both(asked, "service without tasks", none + ":80");
    asked.put("name of a service without tasks", "resolve none");
    asked.put("ping", "pings " + virtualIp("far"));
    asked.put("ping of the client's own service", "pings " + virtualIp("client"));
    asked.put("ping of a service without tasks", "pings " + none);
    asked.put("published port instead of the target port", "tcp far:8010");
    note("virtual IP", client.ask(asked));
    distribution("virtual IP", client, "many:80");
  }

  private String virtualIp(String service) {
    return site.docker("service inspect -f {{.Endpoint.VirtualIPs}} " + service)
        .replaceAll(".* (10\\.11\\.0\\.\\d+)/.*", "$1");
  }

  private void mesh(Probe outside) {
    Map<String, String> asked = new LinkedHashMap<>();
    both(asked, "task on this node", node + ":8000");
    both(asked, "task on another node", node + ":8010");
    both(asked, "closed port", node + ":8009");
    both(asked, "service without tasks", node + ":8030");
    asked.put("task without an overlay network, TCP", "tcp " + node + ":8040");
    note("mesh", outside.ask(asked));
    distribution("mesh", outside, node + ":8020");
  }

  private void ownNode(Probe client) {
    Map<String, String> asked = new LinkedHashMap<>();
    both(asked, "task on this node", node + ":8000");
    both(asked, "task on another node", node + ":8010");
    note("mesh, from a container of the node", client.ask(asked));
    note(
        "mesh, from a task to its own port",
        Map.of("in an overlay network", site.in(VM, "near").ask("tcp " + node + ":8000")));
    note(
        "mesh, from a task to its own port",
        Map.of("without one", site.in(VM, "alone").ask("tcp " + node + ":8040")));
    asked.put("127.0.0.1", "tcp 127.0.0.1:8000");
    asked.put("::1", "tcp '[::1]:8000'");
    note("mesh, from the node", site.onVm().ask(asked));
  }

  private static void both(Map<String, String> asked, String question, String target) {
    asked.put(question + ", TCP", "tcp " + target);
    asked.put(question + ", UDP", "udp " + target);
  }

  private void distribution(String subject, Probe probe, String target) {
    String prefix = subject + ": 30 ";
    answers.put(prefix + "connections to 3 tasks", order(probe.ask("turns " + target + " tcp")));
    answers.put(prefix + "datagrams from new ports", order(probe.ask("turns " + target + " udp")));
    answers.put(
        prefix + "datagrams from one port",
        order(probe.ask("turns " + target + ",sourceport=5555 udp")));
  }

  private static String order(String slots) {
    if (!slots.matches("\\d{30}")) {
      return slots;
    }
    long tasks = slots.chars().distinct().count();
    return tasks == 1
        ? "all to one task"
        : "to " + tasks + (slots.matches("(...)\\1+") ? " tasks in turn" : " tasks at random");
  }

  /** The times lie on both sides of the timeouts of IPVS and of connection tracking. */
  private static Map<String, String> silent(Probe probe, String target) {
    Map<String, String> asked = new LinkedHashMap<>();
    for (int seconds : List.of(840, 960)) {
      String rest = " " + target + " " + seconds;
      asked.put("idle for " + seconds + " s, then the client sends", "client_resumes" + rest);
      asked.put("idle for " + seconds + " s, then the task sends", "server_resumes" + rest);
    }
    for (int seconds : List.of(5, 45, 90, 150)) {
      String rest = " " + target + " " + seconds;
      asked.put("half-closed, the task sends after " + seconds + " s", "half_closed" + rest);
    }
    for (int seconds : List.of(15, 45, 330)) {
      asked.put("UDP reply after " + seconds + " s", "late_udp " + target + " " + seconds);
    }
    return probe.ask(asked);
  }

  private void devices(Probe client) {
    inside("task in an overlay network", client);
    inside("task in an overlay network, with a port", site.in(VM, "near"));
    inside("task with only a port", site.in(VM, "alone"));
    Map<String, String> asked = new LinkedHashMap<>();
    StringBuilder networks = new StringBuilder();
    for (String options : OPTIONS) {
      int number = 12 + asked.size();
      site.docker(
          "network create -d overlay --subnet 10.%d.0.0/24 %s net%1$d".formatted(number, options));
      networks.append(" --network net").append(number);
      asked.put(options, "mtu_to 10." + number + ".0.200");
    }
    site.serve("sizes", VM, networks.toString());
    site.awaitTasks();
    note("MTU of an overlay network", site.in(VM, "sizes").ask(asked));
  }

  private void inside(String subject, Probe task) {
    Map<String, String> asked = new LinkedHashMap<>();
    List.of("devices", "addresses", "routes").forEach(command -> asked.put(command, command));
    note(subject, task.ask(asked));
  }

  private void ingress(String options) {
    site.docker("service rm " + site.docker("service ls -q").replace('\n', ' '));
    eventually(() -> assertThat(site.engine(VM).lines("ps", "-aq")).isEmpty());
    ProcessBuilder removal = site.swarm().prepare("network", "rm", "ingress");
    removal.command().addAll(0, List.of("sh", "-c", "echo y | \"$@\"", "confirmed"));
    eventually(() -> Ran.of(removal).orThrow());
    for (String each : List.of(VM, MANAGER)) {
      eventually(() -> assertThat(site.engine(each).ok("network", "ls")).doesNotContain("ingress"));
    }
    site.docker("network create -d overlay --ingress --subnet 10.0.0.0/24 " + options + " ingress");
    site.serve("alone", VM, "-p 8040:80");
    site.awaitTasks();
    note(
        "task with only a port",
        Map.of("ingress " + options, site.in(VM, "alone").ask("addresses")));
  }

  private void note(String subject, Map<String, String> found) {
    found.forEach((question, answer) -> answers.put(subject + ": " + question, named(answer)));
  }

  /** Replaces what differs from run to run in addresses. */
  private String named(String answer) {
    return ADDRESS
        .matcher(answer)
        .replaceAll(
            address ->
                Objects.requireNonNullElse(
                    names.get(address.group()),
                    address.group(2).matches("[01]") ? address.group() : address.group(1) + "x"));
  }
}
