package io.skep.agent.engine;

import io.skep.model.data.Program;
import io.skep.model.data.VolumeWriter;
import io.skep.model.inventory.VolumeSurvey;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The volumes of a Docker Engine. All methods block, and throw {@link EngineException}. */
public interface VolumeStore {
  record Volume(String driver, Map<String, String> options, Map<String, String> labels) {}

  /** Returns a writable path to the directory with the local volumes, as {@code NAME/_data}. */
  Path directory();

  Optional<Volume> find(String name);

  /** Creates a local volume; does nothing if one has that name. */
  void create(String name, Map<String, String> options, Map<String, String> labels);

  /** Removes a volume, unless a container refers to it or the engine refuses. */
  void removeIfUnused(String name);

  /** Returns the containers that mount each of these volumes, running or not. */
  Map<String, List<VolumeSurvey.User>> users(List<String> names);

  /** Returns a container's labels, image and command; empty if the container is gone. */
  Optional<VolumeWriter> describeWriter(String container);

  /** Fills in the image's default entrypoint and command, if the engine has the image. */
  default Program withImageDefaults(Program program) {
    return program;
  }
}
