package io.skep.testbed;

import static io.skep.testbed.Wait.await;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A simulated machine for tests: it has its own namespaces (network, mounts, processes, hostname,
 * IPC) with an init process, and a Docker Engine with the images {@code alpine:latest} and {@code
 * busybox:latest}.
 *
 * <p>The init process ends when its pipe from this JVM is closed, so that nothing outlives the
 * tests. A process outside of the namespaces then removes the directory and the control groups.
 */
public final class EngineHost implements Machine, AutoCloseable {

  /**
   * The variable for a directory with another engine than the installed one, for tests that run
   * with both.
   */
  private static final String ENGINE = "SKEP_TEST_ENGINE";

  private final String name;
  private final Path folder;
  private final Process keeper;
  private final @Nullable Lan lan;
  private long init;
  private volatile boolean off;
  private volatile @Nullable Process engine;

  private EngineHost(String name, Path folder, Process keeper, @Nullable Lan lan) {
    this.name = name;
    this.folder = folder;
    this.keeper = keeper;
    this.lan = lan;
  }

  /** Starts a host with its engine and images. */
  public static EngineHost start(String name) {
    return start(name, null, "", 0);
  }

  /**
   * Starts a host on a LAN.
   *
   * @param disk the mount point in its directory for a separate disk, which only the host sees and
   *     which keeps its data over power failures; empty for none
   * @param megabytes the size of that disk
   */
  public static EngineHost start(String name, @Nullable Lan lan, String disk, int megabytes) {
    try {
      Path folder = Files.createTempDirectory("skep-" + name + "-");
      unpack("keeper.sh", folder);
      unpack("init.sh", folder);
      ProcessBuilder prepared =
          new ProcessBuilder("setsid", "unshare", "--mount", "bash", folder + "/keeper.sh")
              .redirectOutput(folder.resolve("init.log").toFile())
              .redirectErrorStream(true);
      String network = lan == null ? "" : "lan";
      prepared.command().addAll(List.of(folder.toString(), name, network, disk, "" + megabytes));
      EngineHost host = new EngineHost(name, folder, prepared.start(), lan);
      host.settle();
      host.startEngine();
      host.importImages();
      return host;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Ends all processes of the host at once, like a power failure; its disks keep their data. */
  public void powerOff() {
    if (lan != null) {
      lan.unplug(name); // first, as the kernel answers pings until the namespace is gone
    }
    off = true;
    ProcessHandle.of(init).ifPresent(ProcessHandle::destroyForcibly);
    Process running = engine;
    engine = null;
    awaitEnd(running);
  }

  /** Whether the host is off, between {@link #powerOff} and {@link #powerOn}. */
  @Override
  public boolean isOff() {
    return off;
  }

  /** Starts the host and its engine again after {@link #powerOff}. */
  public void powerOn() {
    try {
      Files.deleteIfExists(folder.resolve("init.pid"));
      keeper.getOutputStream().write('\n');
      keeper.getOutputStream().flush();
      settle();
      off = false;
      startEngine();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the engine's process, as seen from outside the host; empty if it is not running. */
  public Optional<ProcessHandle> engineProcess() {
    return inner(engine);
  }

  /** Returns the address of the host on its LAN. */
  public String address() {
    return lan == null ? "127.0.0.1" : lan.address(name);
  }

  private void settle() throws IOException {
    Path ready = folder.resolve("init.pid");
    await("the namespaces of " + name).until(() -> Files.exists(ready) || !keeper.isAlive());
    if (!Files.exists(ready)) {
      throw new IllegalStateException(Files.readString(folder.resolve("init.log")));
    }
    init = Long.parseLong(Files.readString(ready).strip());
    if (lan != null) {
      lan.plug(name, init);
    }
  }

  /** Returns the address of the engine's API. */
  public URI engineUri() {
    return URI.create("unix://" + folder + "/docker.sock");
  }

  /** Returns the {@code docker} command for the engine. */
  @Override
  public DockerCli docker() {
    return new DockerCli(engineUri());
  }

  /**
   * Returns a directory that both the tests and the host can access; it is deleted with the host.
   */
  @Override
  public Path folder() {
    return folder;
  }

  /** Returns the name of the host and of its engine. */
  @Override
  public String name() {
    return name;
  }

  /** Returns the pid of the host's init process, as seen from outside. */
  long init() {
    return init;
  }

  /** Returns the host's root directory, as seen from outside. */
  @Override
  public Path root() {
    return Path.of("/proc/" + init + "/root");
  }

  /** Prepares a command that runs inside the host's namespaces. */
  @Override
  public ProcessBuilder inside(List<String> command) {
    List<String> entered = new ArrayList<>(List.of("nsenter", "-t", Long.toString(init)));
    entered.addAll(List.of("-n", "-m", "-p", "-u", "-i"));
    entered.addAll(command);
    return new ProcessBuilder(entered);
  }

  /** Starts the engine and waits until it responds. */
  public void startEngine() {
    startEngine(List.of());
  }

  /** Does the same with further options of {@code dockerd}. */
  public void startEngine(List<String> options) {
    List<String> command = new ArrayList<>(List.of("dockerd"));
    command.addAll(options);
    command.addAll(List.of("--data-root", folder + "/docker", "--exec-root", "/run/docker-exec"));
    command.addAll(List.of("--pidfile", "/run/dockerd.pid", "-H", engineUri().toString()));
    command.addAll(List.of("--config-file", folder + "/empty.json"));
    command.addAll(List.of("--cgroup-parent", "/" + folder.getFileName()));
    try {
      Files.writeString(folder.resolve("empty.json"), "{}");
      Path log = folder.resolve("dockerd.log");
      ProcessBuilder prepared = inside(command);
      String other = System.getenv().getOrDefault(ENGINE, "");
      if (!other.isEmpty()) {
        prepared.environment().merge("PATH", other, (path, folder) -> folder + ":" + path);
      }
      Process started =
          prepared
              .redirectErrorStream(true)
              .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
              .start();
      engine = started;
      await("the engine of " + name)
          .until(() -> !started.isAlive() || docker().run("version").exit() == 0);
      if (!started.isAlive()) {
        throw new IllegalStateException("dockerd ended: " + Files.readString(log));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Kills the engine, like a crash. At its next start it stops the containers that are still
   * running.
   */
  public void killEngine() {
    kill9(engine);
    engine = null;
  }

  /** Stops the engine and waits for its end; it stops its containers before. */
  public void stopEngine() {
    Process running = engine;
    engine = null;
    inner(running).ifPresent(ProcessHandle::destroy);
    awaitEnd(running);
  }

  /** Restarts a current engine with containerd's image store, which gets the image busybox. */
  public void useContainerdStore() {
    String busybox = folder().resolve("busybox.tar").toString();
    docker().ok("save", "-o", busybox, "busybox");
    stopEngine();
    startEngine(List.of("--feature", "containerd-snapshotter"));
    docker().ok("load", "-i", busybox);
  }

  /**
   * Removes all containers, for the next test. They go one by one: Engine 20.10 can miscount the
   * endpoints of a network that several leave at once, and then never removes it (moby issue
   * 42119).
   */
  public void removeContainers() {
    docker().lines("ps", "-aq").forEach(id -> docker().ok("rm", "-f", "-v", id));
  }

  /** Kills a program that was started by {@link #inside}, and waits for its end. */
  static void kill9(@Nullable Process entered) {
    if (entered == null) {
      return;
    }
    inner(entered).ifPresent(ProcessHandle::destroyForcibly);
    awaitEnd(entered);
  }

  /** Returns the program itself, whose parent is the nsenter process outside. */
  static Optional<ProcessHandle> inner(@Nullable Process entered) {
    return entered == null ? Optional.empty() : entered.children().findFirst();
  }

  private static void awaitEnd(@Nullable Process entered) {
    try {
      if (entered != null && !entered.waitFor(Wait.TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
        entered.destroyForcibly();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void close() {
    try {
      keeper.getOutputStream().close();
      // Deleting large images and their containers can take minutes on a busy disk.
      if (!keeper.waitFor(5, TimeUnit.MINUTES)) {
        throw new IllegalStateException("host " + name + " is still there after 5 min: " + folder);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void importImages() throws IOException {
    Path image = BusyboxImage.tar();
    ProcessBuilder load =
        docker()
            .prepare("import", "-c", "CMD [\"sh\"]", "-", "alpine:latest")
            .redirectInput(image.toFile());
    Ran.of(load).orThrow();
    docker().ok("tag", "alpine:latest", "busybox:latest");
  }

  static void unpack(String resource, Path folder) throws IOException {
    try (InputStream from = EngineHost.class.getResourceAsStream(resource)) {
      if (from == null) {
        throw new IllegalStateException("resource is missing: " + resource);
      }
      Files.copy(from, folder.resolve(resource));
    }
  }
}
