package io.skep.simulation;

import io.skep.agent.data.VolumeDisk;
import io.skep.agent.data.VolumeGate;
import io.skep.agent.engine.EngineException;
import io.skep.agent.engine.VolumeStore;
import io.skep.entity.volume.Volume;
import io.skep.model.data.CopyState;
import io.skep.model.data.ExpectedVolume;
import io.skep.model.data.FoundVolume;
import io.skep.model.data.VolumeWriter;
import io.skep.model.inventory.VolumeSurvey;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** The local volumes of one simulated host, whose files are rows. Its real gate reads them. */
final class HostDisk implements VolumeStore, VolumeDisk {
  /** One volume. */
  static final class Stored {
    final Set<Long> rows = new TreeSet<>();
    String id = "";
    boolean sealed;
  }

  /** The disk that has the engine's directory. */
  private static final class Mounted {
    final String id;
    final Map<String, Stored> volumes = new TreeMap<>();
    final Map<String, String> movedTo = new HashMap<>();

    Mounted(String id) {
      this.id = id;
    }
  }

  final SimulatedNode node;
  final VolumeGate gate;

  /** What the leader has last said of the host's volumes. */
  List<ExpectedVolume> expected = List.of();

  /** The rows of the volumes that prunes have taken, by name. */
  final Map<String, Set<Long>> pruned = new HashMap<>();

  private final Supplier<String> ids;
  private final Mounted dataDisk;
  private final Mounted rootDisk;
  private Mounted mounted;

  HostDisk(SimulatedNode node, Supplier<String> ids) {
    this.node = node;
    this.ids = ids;
    this.dataDisk = new Mounted(ids.get());
    this.rootDisk = new Mounted(ids.get());
    this.mounted = dataDisk;
    this.gate = new VolumeGate(node.engine().withVolumes(this), this);
    node.install(gate, this);
  }

  Map<String, Stored> volumes() {
    return mounted.volumes;
  }

  boolean lacksDataDisk() {
    return mounted == rootDisk;
  }

  /** Boots the host with its data disk or without. The engine then knows none of its containers. */
  void boot(boolean withDataDisk) {
    node.powerOff();
    node.powerOn();
    if (withDataDisk == lacksDataDisk()) {
      node.engine().containers().forEach(each -> remove(each.name()));
      mounted = withDataDisk ? dataDisk : rootDisk;
    }
  }

  /** Removes a container, however often a troubled engine fails to answer. */
  void remove(String container) {
    try {
      node.engine().remove(container);
    } catch (EngineException e) {
      remove(container);
    }
  }

  /** Gives a volume's rows another name, and returns that; empty if it has none. */
  Optional<String> setAside(String name, String suffix) {
    Stored old = volumes().remove(name);
    return Optional.ofNullable(old)
        .filter(it -> !it.rows.isEmpty())
        .map(it -> put(name + "." + suffix, it.rows));
  }

  /** Makes a new volume with these rows, in place of any of its name. */
  String put(String name, Set<Long> rows) {
    Stored volume = new Stored();
    volume.rows.addAll(rows);
    volumes().put(name, volume);
    mounted.movedTo.remove(name);
    return name;
  }

  void moved(String name, String to) {
    mounted.movedTo.put(name, to);
  }

  @Override
  public FoundVolume inspect(String name) {
    Stored volume = volumes().get(name);
    return volume == null
        ? FoundVolume.unmarked(false, CopyState.EMPTY, mounted.id)
        : new FoundVolume(
            true,
            volume.rows.isEmpty() ? CopyState.EMPTY : CopyState.FILLED,
            volume.id,
            !volume.id.isEmpty(),
            volume.sealed,
            mounted.id);
  }

  @Override
  public FoundVolume mark(String name, boolean sealed) {
    Stored volume = volumes().get(name);
    if (volume != null) {
      volume.id = volume.id.isEmpty() ? mounted.id + "-" + ids.get() : volume.id;
      volume.sealed = sealed;
      mounted.movedTo.remove(name);
    }
    return inspect(name);
  }

  @Override
  public Optional<String> movedTo(String name) {
    return Optional.ofNullable(mounted.movedTo.get(name));
  }

  @Override
  public boolean holdsDatabase(String name) {
    return inspect(name).files() == CopyState.FILLED;
  }

  @Override
  public Path directory() {
    throw EngineException.refused("it has no files");
  }

  @Override
  public Optional<Volume> find(String name) {
    return Optional.ofNullable(volumes().get(name))
        .map(_ -> new Volume("local", Map.of(), Map.of()));
  }

  @Override
  public void create(String name, Map<String, String> options, Map<String, String> labels) {
    volumes().putIfAbsent(name, new Stored());
  }

  @Override
  public void removeIfUnused(String name) {
    if (node.engine().volumeUsers(name).isEmpty()) {
      volumes().remove(name);
    }
  }

  @Override
  public Map<String, List<VolumeSurvey.User>> users(List<String> names) {
    return names.stream()
        .distinct()
        .collect(Collectors.toMap(name -> name, node.engine()::volumeUsers));
  }

  @Override
  public Optional<VolumeWriter> describeWriter(String container) {
    return node.engine().writer(container);
  }
}
