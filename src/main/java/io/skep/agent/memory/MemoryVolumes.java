package io.skep.agent.memory;

import io.skep.agent.engine.EngineException;
import io.skep.agent.engine.VolumeStore;
import io.skep.files.Directories;
import io.skep.model.inventory.VolumeSurvey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * The volumes of an in-memory engine, whose files are in a folder. Only {@link #create} makes one;
 * a container does not.
 */
final class MemoryVolumes implements VolumeStore {
  private final Path folder;
  private final Function<String, List<VolumeSurvey.User>> users;
  private final Map<String, Volume> volumes = new HashMap<>();

  MemoryVolumes(Path folder, Function<String, List<VolumeSurvey.User>> users) {
    this.folder = folder;
    this.users = users;
  }

  @Override
  public Path folder() {
    return folder;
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
        Files.createDirectories(folder.resolve(name).resolve("_data"));
      }
    } catch (IOException e) {
      throw EngineException.refused(e.toString());
    }
  }

  @Override
  public synchronized void removeIfUnused(String name) {
    try {
      if (users.apply(name).isEmpty() && volumes.remove(name) != null) {
        Directories.delete(folder.resolve(name));
      }
    } catch (IOException e) {
      throw EngineException.refused(e.toString());
    }
  }

  @Override
  public Map<String, List<VolumeSurvey.User>> users(List<String> names) {
    Map<String, List<VolumeSurvey.User>> all = new HashMap<>();
    names.forEach(name -> all.put(name, users.apply(name)));
    return all;
  }
}
