package io.skep.orchestrator.deploy.draft;

import io.skep.model.image.PinnedImage;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.node.Platform;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The client's options for deploying a stack. Images are named as in the Compose file.
 *
 * @param prune whether to remove services that are not in the files, and old secrets and configs
 * @param resolvedImages the digests and platforms that registries have reported
 * @param keepDigests whether a service keeps its digest as long as its image name is unchanged
 * @param registryAuth the credentials by image; if there are none, a service keeps its stored ones
 * @param keepsVolumes whether changed services are to keep their anonymous volumes
 * @param keptImages which Compose services keep their image even if its tag now names a newer one
 * @param pins the images that are deployed by ID instead of from a registry, by service name
 */
public record StackOptions(
    boolean prune,
    Map<String, Resolved> resolvedImages,
    boolean keepDigests,
    Map<String, String> registryAuth,
    boolean keepsVolumes,
    KeptImages keptImages,
    Map<String, Pin> pins) {
  public StackOptions(
      boolean prune,
      Map<String, Resolved> resolvedImages,
      boolean keepDigests,
      Map<String, String> registryAuth,
      boolean keepsVolumes,
      KeptImages keptImages) {
    this(prune, resolvedImages, keepDigests, registryAuth, keepsVolumes, keptImages, Map.of());
  }

  /** An image that nodes have locally, named by its ID, and the platforms on which it runs. */
  public record Pin(PinnedImage image, List<Platform> platforms) {}

  StackOptions withPins(Map<String, Pin> chosen) {
    return new StackOptions(
        prune, resolvedImages, keepDigests, registryAuth, keepsVolumes, keptImages, chosen);
  }

  StackOptions withImages(Map<String, Resolved> more) {
    Map<String, Resolved> all = new HashMap<>(resolvedImages);
    all.putAll(more);
    return new StackOptions(prune, all, keepDigests, registryAuth, keepsVolumes, keptImages, pins);
  }

  Optional<Pin> pinOf(ServiceSpec declared) {
    return Optional.ofNullable(pins.get(String.valueOf(declared.name())));
  }

  /** What a registry has resolved a tag to. */
  public record Resolved(String digest, List<Platform> platforms) {}

  /** Omits the credentials. */
  @Override
  public String toString() {
    return "StackOptions[" + resolvedImages + "]";
  }
}
