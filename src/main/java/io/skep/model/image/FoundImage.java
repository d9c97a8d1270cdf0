package io.skep.model.image;

import io.skep.model.spec.node.Platform;
import java.util.List;

/**
 * What a name means on a node's engine.
 *
 * @param id as in {@link PinnedImage}
 * @param created when it was built, in milliseconds since 1970
 * @param tagged when it last got a tag there, likewise; 0 if the engine does not know
 * @param pulled whether it is known to have come from a registry
 * @param kept whether the node keeps it as a pinned image
 * @param services the ids of those that have a running task with it there
 */
public record FoundImage(
    String name,
    String id,
    Platform platform,
    long created,
    long tagged,
    boolean pulled,
    boolean kept,
    List<String> services) {
  /** Copies the list. */
  public FoundImage {
    services = List.copyOf(services);
  }

  /** Returns when somebody last meant it by its name, as far as that can be told. */
  public long chosen() {
    return Math.max(created, tagged);
  }
}
