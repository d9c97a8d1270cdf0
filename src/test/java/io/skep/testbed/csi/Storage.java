package io.skep.testbed.csi;

import io.grpc.Status;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The state that all hosts share. Whoever reads or changes it holds its monitor. */
final class Storage {

  final Path folder;
  final Set<Feature> features = EnumSet.complementOf(EnumSet.of(Feature.ATTACH_READ_ONLY));
  final Set<String> parameters = new TreeSet<>();
  final Map<String, Node> nodes = new HashMap<>();

  /** By id, including those that were deleted. */
  final Map<String, Volume> volumes = new LinkedHashMap<>();

  Map<String, String> secrets = Map.of();
  private int serial;

  Storage(Path folder) {
    this.folder = folder;
  }

  int nextNumber() {
    return ++serial;
  }

  boolean offers(Rpc rpc) {
    return features.containsAll(rpc.needs());
  }

  Node node(String host) {
    return nodes.computeIfAbsent(host, Node::new);
  }

  Optional<String> idOf(String name) {
    return volumes.keySet().stream()
        .filter(id -> !volumes.get(id).deleted && Volume.nameOf(id).equals(name))
        .findFirst();
  }

  Volume existing(String id) {
    Volume volume = volumes.get(id);
    if (volume == null || volume.deleted) {
      throw Refusal.error(Status.Code.NOT_FOUND, "no volume " + id);
    }
    return volume;
  }

  /** Makes a folder whose name is unique on this machine, to be found in tables of mounts. */
  Path newFolder() {
    try {
      return Files.createDirectory(
          folder.resolve(folder.getParent().getFileName() + "-" + nextNumber()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Forgets the mounts that a restart has taken away. */
  void refresh(Volume volume) {
    volume.mounts.removeIf(
        mount -> !node(mount.host()).mounter.isMounted(volume.folder, mount.path()));
  }

  boolean isUsed(Volume volume, String host) {
    return node(host)
        .mounter
        .isUsed(volume.folder, volume.mountsOn(host).stream().map(Volume.Mount::path).toList());
  }

  static void erase(Path folder) {
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.deleteIfExists(file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
