package io.skep.agent.engine;

import io.skep.model.image.LocalImage;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;

/** The images of a Docker Engine. All methods block, and throw {@link EngineException}. */
public interface ImageStore {
  /** Maps the ID of every image, including intermediate ones, to its parent's ID or to "". */
  Map<String, String> parents();

  Optional<LocalImage> find(String reference);

  /** Lists the images that Skep has tagged ("pinned") because they are in no registry. */
  default List<LocalImage> pinned() {
    return List.of();
  }

  /** Returns the image IDs of all containers, running or not. */
  Set<String> inUse();

  /** Removes an image without force, so the engine refuses if a container uses it. */
  void remove(LocalImage image);

  /** Returns the directory that holds the images; empty if it is not found or on another host. */
  Optional<Path> directory();

  /**
   * Reports the ID and time of each image that is loaded, tagged or deleted, until the connection
   * ends. Starts with the past events that the engine has buffered.
   */
  void watch(BiConsumer<String, Instant> onChange);
}
