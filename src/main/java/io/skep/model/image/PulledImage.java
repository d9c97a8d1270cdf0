package io.skep.model.image;

import io.skep.model.spec.container.ImageName;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * A node's record of an image that it pulled itself, and so may remove in an image cleanup.
 *
 * @param references the names under which it was pulled, in Docker's familiar (short) form
 * @param tagged the Docker Engine's {@code LastTagTime} after the last pull
 * @param pulled when the first pull ended
 * @param used when it was last pulled, or seen in use by a container
 */
public record PulledImage(
    String id, List<String> references, String tagged, Instant pulled, Instant used) {
  /** Rejects an incomplete entry, as read from a damaged file. */
  public PulledImage {
    references = List.copyOf(references);
    Stream.of(id, tagged, pulled, used).forEach(Objects::requireNonNull);
  }

  public static PulledImage of(LocalImage image, String reference, Instant now) {
    return new PulledImage(
        image.id(), List.of(ImageName.familiar(reference)), image.tagged(), now, now);
  }

  public PulledImage pulledAgain(LocalImage image, String reference, Instant now) {
    List<String> all =
        Stream.concat(references.stream(), Stream.of(ImageName.familiar(reference)))
            .distinct()
            .toList();
    return new PulledImage(id, all, image.tagged(), pulled, now);
  }

  public PulledImage usedAt(Instant now) {
    return new PulledImage(id, references, tagged, pulled, now);
  }

  /** Whether the recorded pulls account for all of the image's tags and digests. */
  public boolean coversAllTagsOf(LocalImage image) {
    if (image.isOnlyPinned()) {
      return true; // Has only Skep's own tags: from another node, or a build that lost its tag.
    }
    if (image.digests().isEmpty()) {
      // A pull leaves a digest, a load does not; but containerd drops the digest if the tag moves.
      return image.tags().isEmpty() && references.stream().noneMatch(name -> name.contains("@"));
    }
    List<String> repositories = references.stream().map(PulledImage::repository).toList();
    return references.containsAll(image.tags())
        && image.digests().stream().map(PulledImage::repository).allMatch(repositories::contains)
        && (image.tags().isEmpty() || image.tagged().equals(tagged));
  }

  private static String repository(String reference) {
    return reference.replaceFirst("(:[^:/@]*)?(@.*)?$", "");
  }
}
