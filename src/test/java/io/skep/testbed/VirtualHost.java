package io.skep.testbed;

import static io.skep.testbed.Wait.await;
import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.awaitility.core.ConditionTimeoutException;

/**
 * An emulated machine with a kernel of its own, systemd and a Docker Engine. Commands and clients
 * reach it through SSH. Like an {@link EngineHost}, it ends with this JVM at the latest.
 *
 * <p>A {@link Lan} has room for one, and becomes its router and name server, without a way out. The
 * only name there is {@code outside.example.test}, with the address 192.0.2.80.
 */
public final class VirtualHost implements AutoCloseable {

  private final String name;
  private final Path folder;
  private final Process keeper;

  private VirtualHost(String name, Path folder, Process keeper) {
    this.name = name;
    this.folder = folder;
    this.keeper = keeper;
  }

  /**
   * Starts to boot; see {@link #awaitBoot}.
   *
   * @param system a directory that {@code try-host-debian.sh} has filled
   * @param masked units of systemd that are not to run
   */
  public static VirtualHost start(String name, Lan lan, Path system, List<String> masked) {
    try {
      Path folder = Files.createTempDirectory("skep-" + name + "-");
      EngineHost.unpack("virtual-host.sh", folder);
      Process keeper =
          new ProcessBuilder(
                  "setsid",
                  "nsenter",
                  "--net=" + lan.outside().file(),
                  "unshare",
                  "--pid",
                  "--fork",
                  "bash",
                  folder + "/virtual-host.sh",
                  folder.toString(),
                  name,
                  lan.address(name),
                  system.toAbsolutePath().toString(),
                  masked.stream().map(unit -> "systemd.mask=" + unit).collect(joining(" ")))
              .redirectOutput(folder.resolve("keeper.log").toFile())
              .redirectErrorStream(true)
              .start();
      return new VirtualHost(name, folder, keeper);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Waits until all units have started; throws if one has failed. */
  public void awaitBoot() {
    awaitBootAfter("");
  }

  /** Shuts the system down in order, and waits until it has booted again. */
  public void reboot() {
    String before = bootId();
    run("systemctl reboot"); // the connection may end before the command does
    awaitBootAfter(before);
  }

  private void awaitBootAfter(String before) {
    try {
      await().until(this::bootId, id -> !id.isEmpty() && !id.equals(before));
    } catch (ConditionTimeoutException e) {
      String logs = Ran.of(List.of("sh", "-c", "tail -n 30 " + folder + "/*.log")).out();
      throw new IllegalStateException(name + " did not boot:\n" + logs, e);
    }
    run("systemctl is-system-running --wait || { systemctl --failed; false; }").orThrow();
  }

  private String bootId() {
    return run("cat /proc/sys/kernel/random/boot_id").out();
  }

  /** Returns the stock client, connected to the host's engine. */
  public DockerCli docker() {
    return client("docker.sock");
  }

  /** Returns the stock client, connected to the daemon of an installed Skep. */
  public DockerCli skep() {
    return client("skep.sock");
  }

  private DockerCli client(String socket) {
    return new DockerCli(URI.create("unix://" + folder.resolve(socket)));
  }

  /** Runs a shell script on the host, as root. */
  public Ran run(String script) {
    return Ran.of(shell(script));
  }

  /** Prepares a shell script that runs on the host, and ends at its first error. */
  public ProcessBuilder shell(String script) {
    ProcessBuilder prepared = login();
    prepared.command().add("set -e; " + script);
    return prepared;
  }

  /** Prepares a login as root. */
  public ProcessBuilder login() {
    return new ProcessBuilder("ssh", "-F", folder + "/ssh.conf", name);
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
