package io.skep.model.image;

import io.skep.model.spec.node.Platform;
import java.util.List;

/**
 * The image that a name resolves to in a node's Docker Engine.
 *
 * @param id the digest of the image's configuration, as in {@link PinnedImage}
 * @param created when it was built, in epoch milliseconds
 * @param tagged when it was last tagged on that engine, in epoch milliseconds; 0 if unknown
 * @param pulled whether it is known to have come from a registry
 * @param kept whether the node retains it as a pinned image, which a service refers to by its ID
 * @param services the IDs of the services with a running task of this image on the node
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
  public FoundImage {
    services = List.copyOf(services);
  }

  /** Estimates when the image was given its name: the later of its build and its last tagging. */
  public long builtOrTaggedAt() {
    return Math.max(created, tagged);
  }
}
