package io.skep.multijvm.stacks;

import static io.skep.testbed.Wait.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.skep.testbed.DockerCli;
import io.skep.testbed.EngineHost;
import io.skep.testbed.Lan;
import io.skep.testbed.NetworkNamespace;
import io.skep.testbed.Ran;
import io.skep.testbed.SkepDaemon;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/** A Docker Swarm whose hosts have Skep installed, and the commands that move it. */
final class MovingSwarm implements AutoCloseable {
  static final Duration LIMIT = Duration.ofMinutes(10);

  private final List<String> names;
  private final Lan lan = Lan.start();
  private final NetworkNamespace outside = lan.outside();
  private final OutsideNameServer nameServer = OutsideNameServer.start(outside);
  private final Map<String, DockerHost> hosts = new ConcurrentHashMap<>();
  private final Map<String, SkepDaemon> daemons = new ConcurrentHashMap<>();
  private final Map<String, List<String>> commands = new ConcurrentHashMap<>();

  /** Hosts whose names begin with {@code m} are managers, and the first makes the plan. */
  MovingSwarm(List<String> names) {
    this.names = new ArrayList<>(names);
    names.forEach(lan::address);
  }

  /** Starts the hosts, and forms a Docker Swarm with these options of {@code docker swarm init}. */
  void start(String... options) {
    Threads.each(names, name -> hosts.put(name, DockerHost.start(name, lan)));
    List<String> init =
        new ArrayList<>(List.of("swarm", "init", "--advertise-addr", address(first())));
    init.addAll(List.of(options));
    docker().ok(init.toArray(String[]::new));
    for (String name : others()) {
      engine(name).join(docker(), name.startsWith("m") ? "manager" : "worker", address(first()));
    }
    updateNode(names.get(Math.min(1, names.size() - 1)), "--label-add=storage=true");
    Threads.each(
        names,
        name -> {
          SkepDaemon daemon =
              SkepDaemon.prepared(machine(name), machine(name).folder().resolve("skep"));
          daemon.asInstalled();
          daemon.restart();
          daemons.put(name, daemon);
        });
  }

  void updateNode(String name, String option) {
    await().until(() -> docker().run("node", "update", option, name).exit() == 0);
  }

  /** Turns a worker off for good, and waits until Docker Swarm counts it as down. */
  void lose(String name) {
    daemons.remove(name).kill9();
    machine(name).powerOff();
    names.remove(name);
    await()
        .until(
            () -> docker().ok("node", "inspect", "-f", "{{.Status.State}}", name).equals("down"));
  }

  List<String> names() {
    return names;
  }

  String first() {
    return names.getFirst();
  }

  List<String> others() {
    return names.subList(1, names.size());
  }

  String address(String name) {
    return lan.address(name);
  }

  DockerHost host(String name) {
    return hosts.get(name);
  }

  EngineHost machine(String name) {
    return host(name).machine();
  }

  SkepDaemon daemon(String name) {
    return daemons.get(name);
  }

  DockerCli engine(String name) {
    return host(name).engine();
  }

  /** Returns the client for Docker Swarm. */
  DockerCli docker() {
    return engine(first());
  }

  /** Returns the client for Skep. */
  DockerCli skep() {
    return daemon(first()).docker();
  }

  Path file() {
    return machine(first()).folder().resolve("swarm.age");
  }

  /** Prepares {@code skep migrate} on a host. */
  ProcessBuilder migrate(String name, List<String> arguments) {
    List<String> command =
        new ArrayList<>(List.of(Path.of("skep").toAbsolutePath().toString(), "migrate"));
    command.addAll(arguments);
    command.addAll(List.of("--host", daemon(name).uri().toString()));
    command.addAll(List.of("--engine", machine(name).engineUri().toString()));
    command.addAll(List.of("--data-dir", daemon(name).dataFolder().toString()));
    ProcessBuilder prepared = machine(name).inside(command);
    prepared.environment().put("SKEP_NO_BUILD", "1");
    prepared
        .environment()
        .put("DOCKER_CONFIG", machine(name).folder().resolve("client").toString());
    return prepared;
  }

  Ran run(String name, String... arguments) {
    return Ran.of(LIMIT, migrate(name, List.of(arguments)));
  }

  /** Makes the plan, and notes the command that it shows for each host. */
  JsonNode plan() {
    try {
      JsonNode plan =
          new ObjectMapper()
              .readTree(
                  run(first(), "plan", "--json", "--read-secrets", file().toString()).orThrow());
      for (JsonNode host : plan.path("hosts")) {
        String command = host.path("command").asText().replace("skep migrate ", "");
        commands.put(
            host.path("host").asText(),
            List.of(command.replace("start", "start --yes").split(" ", -1)));
      }
      return plan;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Prepares the command that the plan has for a host. */
  ProcessBuilder command(String name) {
    return migrate(name, commands.get(name));
  }

  /** Returns the token in that command. */
  String token(String name) {
    return commands.get(name).get(commands.get(name).indexOf("--token") + 1);
  }

  /** Runs the command of each host, all at once. */
  void move() {
    onAllHosts(name -> Ran.of(LIMIT, command(name)));
  }

  void moveBack() {
    onAllHosts(this::goBack);
  }

  /** An engine may keep the port of its gossip; see {@code EngineGossip}. */
  private Ran goBack(String name) {
    Ran back = run(name, "back", "--yes");
    if (!back.err().contains("is taken. Restart the engine")) {
      return back;
    }
    machine(name).stopEngine();
    machine(name).startEngine();
    return run(name, "back", "--yes");
  }

  /** Ends at the first failure, as the other commands would wait for that host. */
  private void onAllHosts(Function<String, Ran> command) {
    CompletableFuture<Void> failed = new CompletableFuture<>();
    CompletableFuture<?>[] runs =
        names.stream()
            .map(
                name ->
                    CompletableFuture.runAsync(
                            () -> command.apply(name).orThrow(), Thread::startVirtualThread)
                        .whenComplete(
                            (_, failure) ->
                                Optional.ofNullable(failure)
                                    .ifPresent(failed::completeExceptionally)))
            .toArray(CompletableFuture<?>[]::new);
    CompletableFuture.anyOf(failed, CompletableFuture.allOf(runs)).join();
  }

  /** Runs a shell script as a client outside of the swarm. */
  Ran fromOutside(String script) {
    String path = "PATH=" + System.getenv("PATH");
    return Ran.of(
        LIMIT,
        List.of("nsenter", "--net=" + outside.file(), "env", "-i", path, "sh", "-c", script));
  }

  /** Returns the running containers of a service, as {@code HOST NAME}. */
  List<String> containers(String service) {
    return names.stream()
        .flatMap(
            name ->
                engine(name)
                    .lines(
                        "ps",
                        "--filter=label=com.docker.swarm.service.name=" + service,
                        "--format={{.Names}}")
                    .stream()
                    .map(container -> name + " " + container))
        .toList();
  }

  /** Returns the running slots of a service, as {@code SLOT@HOST}; a global one has no number. */
  List<String> slots(String service) {
    return containers(service).stream()
        .map(it -> it.replaceAll("(\\S+) [^.]+\\.([^.]+)\\..*", "$2@$1").replaceAll("^\\w{25}", ""))
        .sorted()
        .toList();
  }

  /** Returns each host's containers, their output, NAT rules and engine log. */
  String describeEngines() {
    StringBuilder text = new StringBuilder();
    for (String name : names) {
      String rules = "iptables-save -t nat; nft list tables; ss -ltn";
      text.append("\n== ").append(name).append('\n');
      text.append(engine(name).run("ps", "-a", "--format={{.Names}} {{.Status}} {{.Ports}}").out());
      for (String container : engine(name).lines("ps", "-a", "--format={{.Names}}")) {
        Ran logs = engine(name).run("logs", "--tail=20", container);
        text.append(container).append(":\n").append(logs.out()).append(logs.err());
      }
      text.append(Ran.of(machine(name).inside(List.of("sh", "-c", rules))).out());
      text.append(host(name).log());
    }
    return text.toString();
  }

  /** Runs a shell script in one of the {@link #containers}. */
  Ran in(String container, String script) {
    String[] parts = container.split(" ", 2);
    return engine(parts[0]).run("exec", parts[1], "sh", "-c", script);
  }

  @Override
  public void close() {
    daemons.values().forEach(SkepDaemon::kill9);
    Threads.each(hosts.values(), DockerHost::close);
    nameServer.close();
    lan.close();
  }
}
