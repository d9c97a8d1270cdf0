package io.skep.agent.move;

import io.skep.agent.copy.Trees;
import io.skep.agent.engine.Engine;
import io.skep.agent.engine.EngineException;
import io.skep.agent.engine.VolumeStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Tells whether the volumes of this host have files. Blocks. */
public final class VolumeContents {
  private VolumeContents() {}

  /**
   * Whether one of some volumes has files, or exists and cannot be looked into. Throws {@link
   * EngineException} if a retry may help.
   *
   * @param named those of the volumes whose names are known
   * @param all whether a name is that of one of the volumes
   */
  public static boolean mayHaveData(Engine engine, List<String> named, Predicate<String> all)
      throws IOException {
    VolumeStore store = unlessRefused(engine::volumes).orElse(null);
    if (store == null) {
      return true;
    }
    List<VolumeStore.Volume> found = named.stream().flatMap(it -> store.find(it).stream()).toList();
    Path folder = unlessRefused(store::folder).orElse(null);
    if (folder == null) {
      return named.isEmpty() || !found.isEmpty();
    }
    // With driver options, the directory is empty as long as no container has it mounted.
    if (found.stream().anyMatch(it -> !it.driver().equals("local") || !it.options().isEmpty())) {
      return true;
    }
    try (Stream<Path> entries = Files.list(folder)) {
      for (String name : entries.map(it -> it.getFileName().toString()).filter(all).toList()) {
        if (Files.isSymbolicLink(HostVolumes.data(folder, name)) || !isEmpty(folder, name)) {
          return true;
        }
      }
    }
    return false;
  }

  static boolean isEmpty(Path folder, String volume) throws IOException {
    Path data = HostVolumes.data(folder, volume);
    return Files.notExists(data) || Trees.isEmpty(data);
  }

  private static <T> Optional<T> unlessRefused(Supplier<T> call) {
    try {
      return Optional.of(call.get());
    } catch (EngineException e) {
      if (e.isTemporary()) {
        throw e;
      }
      return Optional.empty();
    }
  }
}
