package io.skep.model.image;

import io.skep.model.spec.container.ImageName;
import java.util.List;
import java.util.Optional;

/**
 * An image on a node's engine.
 *
 * @param id with its algorithm, as in {@code sha256:...}
 * @param tags each as {@code repository:tag}, in the familiar form
 * @param digests each as {@code repository@digest}, in the familiar form
 * @param tagged the engine's time of its last tagging, which is only compared
 */
public record LocalImage(String id, List<String> tags, List<String> digests, String tagged) {
  /** Sorts the lists. */
  public LocalImage {
    tags = tags.stream().distinct().sorted().toList();
    digests = digests.stream().distinct().sorted().toList();
  }

  /** Whether it has no tags but those under which pinned images are kept. */
  public boolean isOnlyPinned() {
    return !tags.isEmpty() && tags.stream().allMatch(PinnedImage::isTag);
  }

  /** Whether the image of a spec may mean this one. Beside a digest, the name does not count. */
  public boolean answersTo(String reference) {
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
