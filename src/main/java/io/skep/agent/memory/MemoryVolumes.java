package io.skep.agent.memory;

import io.skep.agent.engine.EngineException;
import io.skep.agent.engine.VolumeStore;
import io.skep.entity.volume.Volume;
import io.skep.external.files.Directories;
import io.skep.model.data.VolumeWriter;
import io.skep.model.inventory.VolumeSurvey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The volumes of the in-memory fake of Docker Engine. Their files are stored in a real directory. A
 * volume's users and writers are containers that mount it.
 */
final class MemoryVolumes implements VolumeStore {
  private final Path directory;
  private final InMemoryEngine engine;
  private final Map<String, Volume> volumes = new HashMap<>();

  MemoryVolumes(Path directory, InMemoryEngine engine) {
    this.directory = directory;
    this.engine = engine;
  }

  @Override
  public Path directory() {
    return directory;
  }

  @Override
  public synchronized Optional<Volume> find(String name) {
    return Optional.ofNullable(volumes.get(name));
  }

  @Override
  public synchronized void create(
      String name, Map<String, String> options, Map<String, String> labels) {
    try {
      if (volumes.putIfAbsent(name, new Volume("local", options, labels)) == null) {
        Files.createDirectories(directory.resolve(name).resolve("_data"));
      }
    } catch (IOException e) {
      throw EngineException.refused(e.toString());
    }
  }

  @Override
  public void removeIfUnused(String name) {
    if (engine.volumeUsers(name).isEmpty()) {
      remove(name);
    }
  }

  private synchronized void remove(String name) {
    try {
      if (volumes.remove(name) != null) {
        Directories.delete(directory.resolve(name));
      }
    } catch (IOException e) {
      throw EngineException.refused(e.toString());
    }
  }

  @Override
  public Map<String, List<VolumeSurvey.User>> users(List<String> names) {
    Map<String, List<VolumeSurvey.User>> all = new HashMap<>();
    names.forEach(name -> all.put(name, engine.volumeUsers(name)));
    return all;
  }

  @Override
  public Optional<VolumeWriter> describeWriter(String container) {
    return engine.writer(container);
  }
}
