package io.skep.orchestrator.deploy.draft;

import io.skep.model.image.PinnedImage;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.node.Platform;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What a client says about a stack besides its Compose file. Images are named as in that file.
 *
 * @param prune whether services that the stack no longer has are removed, and old contents
 * @param images what their registries say about images
 * @param keepDigests whether a service keeps its digest as long as the name of its image stays
 * @param registryAuth the credentials for images; a service without any keeps its own
 * @param keepsVolumes whether the services that change are to keep their anonymous volumes
 * @param pins the images that are pinned by their IDs, by the names of their services
 */
public record StackOptions(
    boolean prune,
    Map<String, Resolved> images,
    boolean keepDigests,
    Map<String, String> registryAuth,
    boolean keepsVolumes,
    KeptImages keptImages,
    Map<String, Pin> pins) {
  /** Options that pin no image by its ID. */
  public StackOptions(
      boolean prune,
      Map<String, Resolved> images,
      boolean keepDigests,
      Map<String, String> registryAuth,
      boolean keepsVolumes,
      KeptImages keptImages) {
    this(prune, images, keepDigests, registryAuth, keepsVolumes, keptImages, Map.of());
  }

  /** An image of the nodes, and the platforms on which it runs. */
  public record Pin(PinnedImage image, List<Platform> platforms) {}

  StackOptions withPins(Map<String, Pin> chosen) {
    return new StackOptions(
        prune, images, keepDigests, registryAuth, keepsVolumes, keptImages, chosen);
  }

  StackOptions withImages(Map<String, Resolved> more) {
    Map<String, Resolved> all = new HashMap<>(images);
    all.putAll(more);
    return new StackOptions(prune, all, keepDigests, registryAuth, keepsVolumes, keptImages, pins);
  }

  Optional<Pin> pinOf(ServiceSpec declared) {
    return Optional.ofNullable(pins.get(String.valueOf(declared.name())));
  }

  /** What a tag stands for. */
  public record Resolved(String digest, List<Platform> platforms) {}

  /** Leaves the credentials out. */
  @Override
  public String toString() {
    return "StackOptions[" + images + "]";
  }
}
