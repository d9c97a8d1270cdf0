package io.skep.multijvm.stacks;

import static io.skep.testbed.Wait.await;

import io.skep.testbed.DockerCli;
import io.skep.testbed.Lan;
import io.skep.testbed.NetworkNamespace;
import io.skep.testbed.Ran;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** A swarm of a manager and two workers, and a client outside of it. */
final class Site implements AutoCloseable {
  static final String MANAGER = "m1";

  /** The worker that has the data, and to which things happen. */
  static final String TROUBLED = "w1";

  static final List<String> WORKERS = List.of(TROUBLED, "w2");
  static final List<String> HOSTS = List.of(MANAGER, TROUBLED, "w2");

  /** The constraints that stacks may use, and the hosts that meet them. */
  static final Map<String, List<String>> CONSTRAINTS =
      Map.of(
          "node.role == manager", List.of(MANAGER),
          "node.role == worker", WORKERS,
          "node.labels.storage == true", List.of(TROUBLED));

  private final Lan lan = Lan.start();
  private final NetworkNamespace outside = lan.outside();
  private final OutsideNameServer names = OutsideNameServer.start(outside);
  private final Map<String, Host> hosts = new ConcurrentHashMap<>();

  /** Starts the hosts, gives them their images, and forms the swarm. */
  void start(Host.Starter starter, Images images) {
    HOSTS.forEach(lan::address); // so that addresses follow the order of the names
    Threads.each(
        HOSTS,
        name -> {
          hosts.put(name, starter.start(name, lan));
          images.load(name, host(name).engine());
        });
    manager().ok("swarm", "init", "--advertise-addr", lan.address(MANAGER));
    Threads.each(
        WORKERS,
        name ->
            host(name)
                .swarm()
                .join(
                    manager(),
                    "worker",
                    "--advertise-addr",
                    lan.address(name),
                    lan.address(MANAGER)));
    updateNode(TROUBLED, "--label-add=storage=true");
  }

  Host host(String name) {
    return hosts.get(name);
  }

  DockerCli manager() {
    return host(MANAGER).swarm();
  }

  Lan lan() {
    return lan;
  }

  /** Tries again if the node changes between the client's read and its write. */
  void updateNode(String name, String option) {
    await()
        .until(
            () -> manager().run("node", "update", option, name),
            ran -> !ran.err().contains("out of sequence"))
        .orThrow();
  }

  /** Runs a shell script as the client outside. */
  Ran fromOutside(String script) {
    return runIn(outside, script);
  }

  static Ran runIn(NetworkNamespace network, String script) {
    String path = "PATH=" + System.getenv("PATH");
    return Ran.of(
        List.of("nsenter", "--net=" + network.file(), "env", "-i", path, "sh", "-c", script));
  }

  /** Saves what the orchestrators and the containers of all hosts have logged. */
  void saveLogs(Path folder) throws IOException {
    Files.createDirectories(folder);
    for (var host : hosts.entrySet()) {
      Files.writeString(folder.resolve(host.getKey() + ".log"), logsOf(host.getValue()));
    }
  }

  static String logsOf(Host host) {
    DockerCli engine = host.engine();
    StringBuilder text = new StringBuilder(host.log());
    engine
        .run("ps", "-a", "--format", "{{.Names}}")
        .out()
        .lines()
        .forEach(name -> text.append(engine.run("logs", "-t", "--tail=60", name)));
    return text.toString();
  }

  @Override
  public void close() {
    Threads.each(hosts.values(), Host::close);
    names.close();
    lan.close();
  }
}
