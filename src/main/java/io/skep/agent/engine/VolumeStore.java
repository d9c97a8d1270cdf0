package io.skep.agent.engine;

import io.skep.model.data.Program;
import io.skep.model.data.VolumeWriter;
import io.skep.model.inventory.VolumeSurvey;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The volumes of an engine. All methods block, and throw {@link EngineException}. */
public interface VolumeStore {
  /** A volume that exists. */
  record Volume(String driver, Map<String, String> options, Map<String, String> labels) {}

  /**
   * Returns the path by which this process can read and write the folder of the local volumes. The
   * files of each are in {@code NAME/_data} there.
   */
  Path folder();

  /** Returns the volume with this name. */
  Optional<Volume> find(String name);

  /** Creates a local volume; does nothing if one has that name. */
  void create(String name, Map<String, String> options, Map<String, String> labels);

  /** Removes a volume, unless a container refers to it or the engine refuses. */
  void removeIfUnused(String name);

  /** Returns the containers that mount each of these volumes, running or not. */
  Map<String, List<VolumeSurvey.User>> users(List<String> names);

  /** Returns the labels and the program of a container, by its name; empty if it is gone. */
  Optional<VolumeWriter> writer(String container);

  /** Returns a program with the defaults of its image; unchanged if the engine lacks that. */
  default Program withDefaults(Program program) {
    return program;
  }
}
