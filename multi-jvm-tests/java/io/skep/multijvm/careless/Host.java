package io.skep.multijvm.careless;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.multijvm.Api;
import io.skep.testbed.ComposeTools;
import io.skep.testbed.DockerCli;
import io.skep.testbed.EngineHost;
import io.skep.testbed.Lan;
import io.skep.testbed.Ran;
import io.skep.testbed.SkepDaemon;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** A host with an engine, whose data directory is on a disk of its own, and Skep's daemon. */
final class Host implements AutoCloseable {
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(20);

  /** Nodes are ready again at once. */
  private static final String SETTINGS =
      """
      skep.nodes.hold-first = 100ms
      skep.nodes.hold-most = 100ms
      skep.usage.enabled = false
      """;

  /** With the launcher's small heap, a daemon spends much of its start collecting garbage. */
  private static final String FEW_COLLECTIONS = "-Xms400m -XX:NewSize=200m -XX:MaxNewSize=200m";

  private final EngineHost machine;
  private final SkepDaemon daemon;
  private final Path launcher;
  private volatile boolean hasDataDisk = true;

  /** Starts the host and its engine, but not the daemon. */
  Host(String name, Lan lan, Path launcher) {
    this.launcher = launcher;
    machine = EngineHost.start(name, lan, "", 0);
    Path settings = write("skep.conf", SETTINGS);
    daemon = SkepDaemon.prepared(machine, folder().resolve("state"), "--config", "" + settings);
    daemon.install(launcher);
    daemon.environment("SKEP_NO_BUILD", "1");
    daemon.environment("SKEP_ROLE", "manager");
    daemon.environment("SKEP_JAVA_OPTS", FEW_COLLECTIONS);
    daemon.environment("JAVA_HOME", System.getProperty("java.home"));
  }

  String name() {
    return machine.name();
  }

  EngineHost machine() {
    return machine;
  }

  SkepDaemon daemon() {
    return daemon;
  }

  Path folder() {
    return machine.folder();
  }

  boolean isUp() {
    return !machine.isOff();
  }

  boolean hasDataDisk() {
    return hasDataDisk;
  }

  /** Returns the stock client for one of the host's two sockets. */
  DockerCli docker(Socket socket) {
    return new DockerCli(uri(socket));
  }

  Api api(Socket socket) {
    return new Api(uri(socket), REQUEST_TIMEOUT);
  }

  private URI uri(Socket socket) {
    return socket == Socket.SKEP ? daemon.uri() : machine.engineUri();
  }

  JsonNode get(Socket socket, String path) {
    try {
      return api(socket).get(path).ok();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Prepares a {@code skep} command on this host. Its arguments are separated by spaces. */
  ProcessBuilder skep(String arguments) {
    List<String> command = new ArrayList<>(List.of(launcher.toString()));
    command.addAll(List.of(arguments.split(" ")));
    ProcessBuilder prepared = ComposeTools.onPath(machine.inside(command));
    prepared.environment().put("SKEP_HOST", daemon.uri().toString());
    prepared.environment().put("SKEP_NO_BUILD", "1");
    prepared.environment().put("JAVA_HOME", System.getProperty("java.home"));
    prepared.environment().put("DOCKER_CONFIG", folder().resolve("client").toString());
    return prepared;
  }

  /** Writes a file below the host's directory, and returns its path. */
  Path write(String name, String text) {
    try {
      Path file = folder().resolve(name);
      Files.createDirectories(file.getParent());
      return Files.writeString(file, text);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  void powerOff() {
    if (isUp()) {
      machine.powerOff();
      daemon.kill9();
    }
  }

  void powerOn() {
    machine.powerOn();
    daemon.restart();
  }

  /**
   * Attaches or detaches the data disk of a host that is off. Without the disk, the engine uses the
   * directory under the mount point, which keeps its files while the disk hides it.
   */
  void switchDataDisk() {
    shell("mkdir -p hidden && mv docker next && mv hidden docker && mv next hidden");
    hasDataDisk = !hasDataDisk;
  }

  /** Deletes Skep's state, while the daemon does not run. */
  void eraseSkep() {
    shell("rm -rf state");
  }

  /** Deletes all that a host that is off has stored, except the images. */
  void eraseAll() {
    if (!hasDataDisk) {
      switchDataDisk();
    }
    shell(
        "rm -rf state hidden client *.age && find docker -mindepth 1 -maxdepth 1"
            + " ! -name image ! -name overlay2 ! -name vfs -exec rm -rf {} +");
  }

  private void shell(String script) {
    ProcessBuilder shell = new ProcessBuilder("sh", "-c", script).directory(folder().toFile());
    Ran.of(shell).orThrow();
  }

  /** Returns the running containers of PostgreSQL. */
  List<Container> databases() {
    List<Container> found = new ArrayList<>();
    if (isUp()) {
      for (JsonNode container : get(Socket.ENGINE, "/containers/json")) {
        if (container.path("Command").asText().contains("entrypoint.sh postgres")) {
          found.add(Container.of(this, container));
        }
      }
    }
    return found;
  }

  /** Returns the volumes with a database on both disks, also while the host is off. */
  List<Copy> copies() {
    List<Copy> found = new ArrayList<>(copies("docker", hasDataDisk));
    found.addAll(copies("hidden", !hasDataDisk));
    return found;
  }

  private List<Copy> copies(String engineDirectory, boolean onDataDisk) {
    Path volumes = folder().resolve(engineDirectory).resolve("volumes");
    if (!Files.isDirectory(volumes)) {
      return List.of();
    }
    List<Copy> found = new ArrayList<>();
    try (Stream<Path> all = Files.list(volumes)) {
      for (Path volume : all.toList()) {
        Path control = volume.resolve("_data/global/pg_control");
        if (control.toFile().length() >= Long.BYTES) {
          found.add(new Copy(this, onDataDisk, "" + volume.getFileName(), identifier(control)));
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return found;
  }

  /** The system identifier is the first field of {@code pg_control}. */
  private static long identifier(Path control) throws IOException {
    try (InputStream in = Files.newInputStream(control)) {
      return ByteBuffer.wrap(in.readNBytes(Long.BYTES)).order(ByteOrder.nativeOrder()).getLong();
    }
  }

  @Override
  public String toString() {
    return name();
  }

  @Override
  public void close() {
    daemon.kill9();
    machine.close();
  }
}
