package io.skep.agent.engine;

import io.skep.model.image.LocalImage;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;

/** The images of an engine. All methods block, and throw {@link EngineException}. */
public interface ImageStore {
  /**
   * The ids of all images, also intermediate ones, each with that of its parent or an empty text.
   */
  Map<String, String> parents();

  /** Finds an image by a name or its id. */
  Optional<LocalImage> find(String reference);

  /** The images that have a tag under which a pinned image is kept. */
  default List<LocalImage> pinned() {
    return List.of();
  }

  /** The ids of the images of all containers, running or not. */
  Set<String> inUse();

  /** Removes an image without force, so the engine refuses one that a container has. */
  void remove(LocalImage image);

  /** The directory with the images; empty if it is not found, or on another host. */
  Optional<Path> directory();

  /**
   * Reports the id of each image that is loaded, tagged or deleted, with the time, until the
   * connection ends. Begins with the past events that the engine still has.
   */
  void watch(BiConsumer<String, Instant> replaced);
}
