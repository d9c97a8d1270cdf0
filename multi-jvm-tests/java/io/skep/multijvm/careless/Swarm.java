package io.skep.multijvm.careless;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.multijvm.stacks.StandIns;
import io.skep.testbed.DockerCli;
import io.skep.testbed.Lan;
import io.skep.testbed.Ran;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Three hosts with the image of PostgreSQL, on which each round forms a new swarm. */
final class Swarm implements AutoCloseable {
  static final String IMAGE = "postgres:15";

  private final Lan lan = Lan.start();
  private final List<Host> hosts;
  private final String images;
  private int managers;

  Swarm(Path launcher) {
    ProcessBuilder caches = new ProcessBuilder(launcher.toString(), "make-caches");
    caches.environment().put("SKEP_NO_BUILD", "1");
    caches.environment().put("JAVA_HOME", System.getProperty("java.home"));
    Ran.of(Duration.ofMinutes(15), caches); // without caches the daemons only start slower
    hosts = Stream.of("n1", "n2", "n3").map(name -> new Host(name, lan, launcher)).toList();
    DockerCli engine = first().docker(Socket.ENGINE);
    StandIns.load(engine, "database");
    engine.ok("tag", "database", IMAGE);
    images = first().folder().resolve("images.tar").toString();
    engine.ok("save", "-o", images, IMAGE, "busybox");
    hosts.subList(1, hosts.size()).forEach(this::loadImages);
  }

  /** Stands in for a pull. */
  void loadImages(Host host) {
    host.docker(Socket.ENGINE).ok("load", "-q", "-i", images);
  }

  Lan lan() {
    return lan;
  }

  List<Host> hosts() {
    return hosts;
  }

  Host first() {
    return hosts.getFirst();
  }

  List<Host> managers() {
    return hosts.subList(0, managers);
  }

  /** Returns a manager that is up, whether it leads or not. */
  Host manager() {
    return managers().stream().filter(Host::isUp).findFirst().orElseThrow();
  }

  boolean isOnlyManager(Host host) {
    return managers().equals(List.of(host));
  }

  boolean isAllUp() {
    return hosts.stream().allMatch(Host::isUp);
  }

  boolean isIntact() {
    return isAllUp() && hosts.stream().allMatch(Host::hasDataDisk);
  }

  /** Erases and boots all hosts. They are in no swarm afterwards. */
  void reset(int managerCount) {
    managers = managerCount;
    lan.heal();
    hosts.forEach(Host::powerOff);
    onAllHosts(
        host -> {
          host.eraseAll();
          host.powerOn();
        });
  }

  /** Forms a swarm of Skep, or at the engines' sockets one of Docker Swarm. */
  void form(Socket socket) {
    String address = first().machine().address();
    first()
        .docker(socket)
        .ok("swarm", "init", "--advertise-addr", address, "--dispatcher-heartbeat", "2s");
    hosts.subList(1, hosts.size()).forEach(host -> join(host, first(), socket));
  }

  void join(Host host, Host through, Socket socket) {
    String role = managers().contains(host) ? "manager" : "worker";
    String own = host.machine().address();
    host.docker(socket)
        .join(through.docker(socket), role, "--advertise-addr", own, through.machine().address());
  }

  /** Returns the ID under which the host is in Skep's swarm. */
  String nodeId(Host host) {
    return host.get(Socket.SKEP, "/info").at("/Swarm/NodeID").asText();
  }

  void awaitReady(Host host) {
    Waits.until(host + " is ready", () -> isReady(host));
  }

  void awaitDown(Host host) {
    Waits.until(
        host + " is down",
        () ->
            manager().get(Socket.SKEP, "/nodes").valueStream().noneMatch(it -> isAlive(it, host)));
  }

  private static boolean isAlive(JsonNode node, Host host) {
    return node.at("/Description/Hostname").asText().equals(host.name())
        && !node.at("/Status/State").asText().equals("down");
  }

  private boolean isReady(Host host) {
    JsonNode node = manager().get(Socket.SKEP, "/nodes/" + nodeId(host));
    return node.at("/Status/State").asText().equals("ready")
        && (node.at("/Spec/Role").asText().equals("worker")
            || node.at("/ManagerStatus/Reachability").asText().equals("reachable"));
  }

  List<Container> databases() {
    return hosts.stream().flatMap(host -> host.databases().stream()).toList();
  }

  List<Copy> copies() {
    return hosts.stream().flatMap(host -> host.copies().stream()).toList();
  }

  void onAllHosts(Consumer<Host> action) {
    hosts.stream()
        .map(it -> CompletableFuture.runAsync(() -> action.accept(it), Thread::startVirtualThread))
        .toList()
        .forEach(CompletableFuture::join);
  }

  @Override
  public void close() {
    onAllHosts(Host::close);
    lan.close();
  }
}
