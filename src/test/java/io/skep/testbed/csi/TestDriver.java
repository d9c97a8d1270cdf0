package io.skep.testbed.csi;

import io.skep.testbed.Machine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * A CSI driver that runs in the test JVM, with one storage for all hosts and a folder for each
 * volume. It refuses what a correct orchestrator would not ask, and lists it in {@link
 * #violations}, which a test should find empty at its end. Hosts and volumes go by their names.
 *
 * <p>Close it after the hosts, since it removes the volumes.
 */
public final class TestDriver implements AutoCloseable {

  private final Path folder;
  private final Storage storage;
  private final Reception reception;
  private final Sockets sockets;

  private TestDriver(Path folder) throws IOException {
    this.folder = folder;
    this.storage = new Storage(Files.createDirectory(folder.resolve("volumes")));
    this.reception = new Reception(storage);
    this.sockets = new Sockets(folder, reception);
  }

  /** Starts a driver with all features but {@link Feature#ATTACH_READ_ONLY}, and no hosts. */
  public static TestDriver start() {
    try {
      return new TestDriver(Files.createTempDirectory("skep-csi-"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the driver's id of a host. */
  public static String nodeId(String host) {
    return Node.idOf(host);
  }

  /** Installs and enables the driver as a managed plugin of a host's engine. */
  public void install(Machine host, String plugin) {
    Mounter mounter = Plugin.install(host, plugin, socket(host.name()));
    change(() -> storage.node(host.name()).mounter = mounter);
  }

  /** Returns a socket for a host without a plugin; the paths in calls are those of the host. */
  public Path socket(Machine host) {
    change(() -> storage.node(host.name()).mounter = HostMounter.direct(host));
    return sockets.open(host.name());
  }

  /** Returns a socket for a host that does not exist; its mounts are only recorded. */
  public Path socket(String host) {
    change(() -> storage.node(host));
    return sockets.open(host);
  }

  /** Adds a feature. Callers may ask only once, so set features before they connect. */
  public TestDriver with(Feature feature) {
    return change(() -> storage.features.add(feature));
  }

  /** Takes features away. */
  public TestDriver without(Feature... features) {
    return change(() -> storage.features.removeAll(List.of(features)));
  }

  /** Accepts these parameters for new volumes; any other is an invalid argument. */
  public TestDriver acceptParameters(String... names) {
    return change(() -> storage.parameters.addAll(List.of(names)));
  }

  /** Demands these secrets in every call that can carry some. */
  public TestDriver demandSecrets(Map<String, String> secrets) {
    return change(() -> storage.secrets = Map.copyOf(secrets));
  }

  /** Places a host. A volume lies in its first preferred topology, or its first requisite one. */
  public TestDriver topology(String host, Map<String, String> segments) {
    return change(() -> storage.node(host).topology = Map.copyOf(segments));
  }

  /** Limits the volumes that can be attached to a host; 0 is no limit. */
  public TestDriver maxVolumes(String host, int count) {
    return change(() -> storage.node(host).maxVolumes = count);
  }

  /**
   * Allows detaching from a host that still has the volume mounted, which fences it: its mounts
   * become read-only, and processes with a file open for writing are killed. A host that is off has
   * no mounts, and needs no declaration.
   */
  public TestDriver declareDead(String host) {
    return change(() -> storage.node(host).dead = true);
  }

  /** Takes back {@link #declareDead}; fenced mounts stay so until they are unmounted. */
  public TestDriver declareAlive(String host) {
    return change(() -> storage.node(host).dead = false);
  }

  /** Begins a fault, as in {@code when(ATTACH).of("data").on("node1").hang()}. */
  public Selection when(Rpc rpc) {
    return new Selection(reception.faults, call -> call.rpc() == rpc);
  }

  /** Returns all calls in the order of their arrival, including those that failed or hang. */
  public List<Call> calls() {
    return List.copyOf(reception.calls);
  }

  /** Returns the calls of one method. */
  public List<Call> calls(Rpc rpc) {
    return calls().stream().filter(call -> call.rpc() == rpc).toList();
  }

  /** Returns the calls for a volume, each as {@link Call#brief}. */
  public List<String> history(String volume) {
    return calls().stream().filter(call -> call.volume().equals(volume)).map(Call::brief).toList();
  }

  /** Returns lines such as {@code STAGE data node1: not attached}. */
  public List<String> violations() {
    return List.copyOf(reception.violations);
  }

  /** Returns the names of the volumes that exist. */
  public List<String> volumes() {
    synchronized (storage) {
      return storage.volumes.entrySet().stream()
          .filter(entry -> !entry.getValue().deleted)
          .map(entry -> Volume.nameOf(entry.getKey()))
          .toList();
    }
  }

  /** Returns the folder with a volume's data. */
  public Path folder(String volume) {
    return ask(volume, found -> found.folder);
  }

  /** Returns the hosts that a volume is attached to. */
  public List<String> attachedTo(String volume) {
    return ask(volume, found -> List.copyOf(found.attachments.keySet()));
  }

  /** Returns the hosts on which a volume is staged or published, fenced or not. */
  public List<String> mountedOn(String volume) {
    return ask(
        volume,
        found -> {
          storage.refresh(found);
          return found.mounts.stream().map(Volume.Mount::host).distinct().sorted().toList();
        });
  }

  private <T> T ask(String volume, Function<Volume, T> question) {
    synchronized (storage) {
      String id = storage.idOf(volume).orElseThrow(() -> new AssertionError("no volume " + volume));
      return question.apply(storage.existing(id));
    }
  }

  private TestDriver change(Runnable change) {
    synchronized (storage) {
      change.run();
    }
    return this;
  }

  @Override
  public void close() {
    reception.faults.forEach(Fault::abort);
    sockets.close();
    Storage.erase(folder);
  }
}
