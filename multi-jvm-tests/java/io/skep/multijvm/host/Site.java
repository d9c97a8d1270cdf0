package io.skep.multijvm.host;

import static io.skep.testbed.Wait.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.skep.testbed.DockerCli;
import io.skep.testbed.EngineHost;
import io.skep.testbed.Lan;
import io.skep.testbed.Ran;
import io.skep.testbed.SkepDaemon;
import io.skep.testbed.VirtualHost;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A swarm of a manager in namespaces and a worker in a virtual machine, on a LAN of their own. */
final class Site implements AutoCloseable {
  static final String MANAGER = "manager";
  static final String VM = "vm";

  private final long began = System.nanoTime();
  private final String title;
  private final Profile profile;
  private final Lan lan = Lan.start();
  private final VirtualHost vm;
  private final EngineHost manager;
  private @Nullable SkepDaemon daemon;

  /** Switches both hosts on. */
  Site(String title, Profile profile, Path system) {
    this.title = title;
    this.profile = profile;
    say("boot");
    vm = VirtualHost.start(VM, lan, system, profile.masked());
    manager = EngineHost.start(MANAGER, lan, "", 0);
  }

  /** Installs the package on the virtual machine, and forms a swarm of Skep. */
  void formWith(Path deb) throws IOException {
    daemon = SkepDaemon.start(manager);
    prepare();
    say("installation of " + deb.getFileName());
    Ran.of(vm.shell("cat >skep.deb").redirectInput(deb.toFile())).orThrow();
    vm.run("dpkg -i skep.deb; systemctl status skep").orThrow();
    join(vm.skep());
  }

  /** Forms a swarm of the engines themselves. */
  void formWithDocker() throws IOException {
    prepare();
    join(vm.docker());
  }

  private void prepare() throws IOException {
    Path image = Probe.image(manager.folder());
    vm.awaitBoot();
    vm.run(profile.preparation()).orThrow();
    manager.docker().ok("import", image.toString(), Probe.IMAGE);
    vm.docker().ok("import", image.toString(), Probe.IMAGE);
  }

  private void join(DockerCli worker) {
    say("join");
    swarm().ok("swarm", "init", "--advertise-addr", address(MANAGER));
    worker.join(swarm(), "worker", address(MANAGER));
  }

  Profile profile() {
    return profile;
  }

  VirtualHost vm() {
    return vm;
  }

  String address(String node) {
    return lan.address(node);
  }

  /** Returns the address of a service's only task in a network. */
  String address(String service, String network) {
    String task = docker("service ps -qf desired-state=running " + service);
    String format =
        "{{range .NetworksAttachments}}{{if eq .Network.Spec.Name \"%s\"}}{{index .Addresses 0}}{{end}}{{end}}"
            .formatted(network);
    return swarm().ok("inspect", "-f", format, task).split("/", 2)[0];
  }

  /** Returns Skep's daemon on the manager. */
  SkepDaemon daemon() {
    return Objects.requireNonNull(daemon, "this is a Docker swarm");
  }

  DockerCli swarm() {
    return daemon == null ? manager.docker() : daemon.docker();
  }

  DockerCli engine(String node) {
    return node.equals(VM) ? vm.docker() : manager.docker();
  }

  /** Runs {@code docker} for the swarm, with arguments that spaces separate. */
  String docker(String arguments) {
    return swarm().ok(arguments.split(" +"));
  }

  /** Creates a service whose tasks answer probes. */
  void serve(String name, String node, String options) {
    create(name, node, options, Probe.SERVER);
  }

  /** Creates a service whose tasks run a shell script on one node. */
  void create(String name, String node, String options, String script) {
    String create =
        "service create -qd --no-resolve-image --stop-signal KILL --name %s --hostname %s.{{.Task.Slot}} --constraint node.hostname==%s %s %s"
            .formatted(name, name, node, options, Probe.IMAGE);
    List<String> arguments = new ArrayList<>(List.of(create.split(" +")));
    arguments.addAll(List.of("sh", "-c", script));
    swarm().ok(arguments.toArray(String[]::new));
  }

  /** Waits until all services have all their tasks. */
  void awaitTasks() {
    eventually(
        () ->
            assertThat(docker("service ls --format {{.Name}}={{.Replicas}}").lines())
                .allMatch(line -> line.matches(".*=(\\d+)/\\1")));
  }

  /** Returns the running container of a service with one task. */
  String container(String node, String service) {
    List<String> found =
        engine(node).lines("ps", "-qf", "label=com.docker.swarm.service.name=" + service);
    assertThat(found).as("the containers of " + service).hasSize(1);
    return found.getFirst();
  }

  /** Returns a client in the task of a service. */
  Probe in(String node, String service) {
    String container = container(node, service);
    return new Probe(script -> engine(node).prepare("exec", container, "sh", "-c", script));
  }

  /** Returns a client on the virtual machine itself. */
  Probe onVm() {
    return new Probe(vm::shell);
  }

  /** Returns a client at {@link Lan#OUTSIDE}. */
  Probe outside() {
    String namespace = "--net=" + lan.outside().file();
    return new Probe(script -> new ProcessBuilder("nsenter", namespace, "sh", "-c", script));
  }

  /** Reports progress. */
  void say(String what) {
    long seconds = Duration.ofNanos(System.nanoTime() - began).toSeconds();
    System.out.printf("%5d s  %s: %s%n", seconds, title, what);
  }

  /** Keeps what both hosts have logged, and the state of the virtual machine's network. */
  void saveLogs(Path folder) throws IOException {
    String state =
        "ip -d address; ip rule; ip route show table all; nft list ruleset; journalctl --no-pager";
    Files.writeString(folder.resolve(title + "-vm.log"), vm.run(state).toString());
    Files.writeString(
        folder.resolve(title + "-manager.log"),
        daemon == null ? Files.readString(manager.folder().resolve("dockerd.log")) : daemon.log());
  }

  @Override
  public void close() {
    vm.close();
    manager.close();
    lan.close();
  }
}
