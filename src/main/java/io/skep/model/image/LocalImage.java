package io.skep.model.image;

import io.skep.model.spec.container.ImageName;
import java.util.List;
import java.util.Optional;

/**
 * An image in a node's Docker Engine: its {@code sha256:...} ID, and its {@code repository:tag} and
 * {@code repository@digest} names in Docker's familiar (short) form. {@code tagged} is the engine's
 * {@code LastTagTime}, which is only compared for equality.
 */
public record LocalImage(String id, List<String> tags, List<String> digests, String tagged) {
  public LocalImage {
    tags = tags.stream().distinct().sorted().toList();
    digests = digests.stream().distinct().sorted().toList();
  }

  /** Whether it has only tags that Skep adds to retain an image that a service pins by ID. */
  public boolean isOnlyPinned() {
    return !tags.isEmpty() && tags.stream().allMatch(PinnedImage::isTag);
  }

  /** Whether a spec's image reference may mean this image. With a digest, the name is ignored. */
  public boolean matchesReference(String reference) {
    Optional<PinnedImage> pinned = PinnedImage.of(reference);
    if (pinned.isPresent()) {
      return tags.contains(pinned.get().tag()) || id.equals(pinned.get().id());
    }
    int at = reference.indexOf('@');
    if (at >= 0) {
      String digest = reference.substring(at + 1);
      return id.equals(digest) || digests.stream().anyMatch(each -> each.endsWith("@" + digest));
    }
    return !reference.isEmpty()
        && (tags.contains(ImageName.familiar(reference))
            || id.startsWith(reference.startsWith("sha256:") ? reference : "sha256:" + reference));
  }
}
