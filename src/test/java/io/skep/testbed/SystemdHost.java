package io.skep.testbed;

import static io.skep.testbed.Wait.await;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.awaitility.core.ConditionTimeoutException;

/**
 * A simulated machine on a {@link Lan} that boots a whole system with systemd. Like an {@link
 * EngineHost}, it ends with this JVM at the latest.
 */
public final class SystemdHost implements Machine, AutoCloseable {

  private final String name;
  private final Path folder;
  private final Process keeper;
  private volatile long init;

  private SystemdHost(String name, Path folder, Process keeper, long init) {
    this.name = name;
    this.folder = folder;
    this.keeper = keeper;
    this.init = init;
  }

  /** Boots a copy of the root directory {@code system}, and waits for its engine. */
  public static SystemdHost boot(String name, Lan lan, Path system) {
    return boot(name, lan, system, "");
  }

  /** The same with a directory that the host sees under the same path, unless that is empty. */
  public static SystemdHost boot(String name, Lan lan, Path system, String shared) {
    SystemdHost host = start(name, lan, system, shared);
    host.awaitEngine();
    return host;
  }

  /** Boots a system that need not have an engine, and boots it again whenever it has shut down. */
  public static SystemdHost bootBare(String name, Lan lan, Path system) {
    SystemdHost host = start(name, lan, system, "");
    Thread.ofVirtual()
        .start(
            () -> {
              while (host.keeper.isAlive()) {
                ProcessHandle.of(host.init).ifPresent(it -> it.onExit().join());
                try {
                  host.bootAgain(lan);
                } catch (IOException closed) {
                  return;
                }
              }
            });
    return host;
  }

  private static SystemdHost start(String name, Lan lan, Path system, String shared) {
    try {
      Path folder = Files.createTempDirectory("skep-" + name + "-");
      EngineHost.unpack("systemd-host.sh", folder);
      Path console = folder.resolve("console.log");
      Process keeper =
          new ProcessBuilder(
                  "setsid",
                  "unshare",
                  "--mount",
                  "bash",
                  folder + "/systemd-host.sh",
                  folder.toString(),
                  name,
                  system.toAbsolutePath().toString(),
                  Lan.OUTSIDE,
                  shared)
              .redirectOutput(console.toFile())
              .redirectErrorStream(true)
              .start();
      try {
        long init = await().until(() -> systemd(keeper), Optional::isPresent).orElseThrow().pid();
        SystemdHost host = new SystemdHost(name, folder, keeper, init);
        host.connect(lan);
        return host;
      } catch (ConditionTimeoutException e) {
        throw new IllegalStateException(name + " did not boot:\n" + Files.readString(console), e);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Shuts the system down, boots it again, and waits until it has started its services. */
  public void reboot(Lan lan) throws IOException {
    run("systemctl poweroff");
    bootAgain(lan);
    awaitEngine();
  }

  private void bootAgain(Lan lan) throws IOException {
    await("the shutdown").until(() -> keeper.children().findAny().isEmpty());
    keeper.getOutputStream().write('\n');
    keeper.getOutputStream().flush();
    lan.unplug(name);
    init = await().until(() -> systemd(keeper), Optional::isPresent).orElseThrow().pid();
    connect(lan);
  }

  private void connect(Lan lan) {
    lan.plug(name, init);
    await().until(() -> run("systemctl is-active basic.target").exit() == 0);
    // With control groups of version 1, systemd-nspawn gives no engine the right to make its own.
    run("findmnt -nlt cgroup -o TARGET | xargs -rn1 mount -o remount,bind,rw").orThrow();
  }

  private static Optional<ProcessHandle> systemd(Process keeper) {
    return keeper
        .children()
        .flatMap(ProcessHandle::children)
        .filter(each -> each.info().command().orElse("").endsWith("/systemd"))
        .findFirst();
  }

  private void awaitEngine() {
    await().until(() -> run("docker version").exit() == 0);
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public Path folder() {
    return folder;
  }

  @Override
  public DockerCli docker() {
    return new DockerCli(URI.create("unix://" + root().resolve("run/docker.sock")));
  }

  /** Returns the stock client, connected to the daemon of Skep's package. */
  public DockerCli skep() {
    return new DockerCli(URI.create("unix://" + root().resolve("run/skep/skep.sock")));
  }

  @Override
  public boolean isOff() {
    return !keeper.isAlive();
  }

  @Override
  public Path root() {
    return Path.of("/proc/" + init + "/root");
  }

  /** Runs a shell script on the host, as root. */
  public Ran run(String script) {
    return Ran.of(inside(List.of("sh", "-ec", script)));
  }

  @Override
  public ProcessBuilder inside(List<String> command) {
    List<String> entered = new ArrayList<>(List.of("nsenter", "-t", "" + init, "-a", "env", "-i"));
    entered.addAll(List.of("HOME=/root", "PATH=/usr/sbin:/usr/bin"));
    entered.addAll(command);
    return new ProcessBuilder(entered);
  }

  @Override
  public void close() {
    try {
      keeper.getOutputStream().close();
      await("the end of a host").until(() -> !keeper.isAlive());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
