package io.skep.model.image;

import io.skep.model.spec.TaskSpec;
import io.skep.model.spec.container.ContainerSpec;
import io.skep.model.spec.container.ImageName;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * An image that is in no registry, and is identified by its ID. A spec refers to it as in {@code
 * shop:1-skep-0123456789ab@sha256:0123456789ab...}. The part before the {@code @} is what Docker's
 * tools show, and the tag that nodes set so that {@code docker image prune} keeps the image.
 *
 * @param name the user's name for the image, in Docker's familiar (short) form and with a tag
 * @param id the digest of its configuration, which is its ID in the classic image store. The
 *     containerd store shows a manifest digest instead, which differs from node to node.
 */
public record PinnedImage(String name, String id) implements Comparable<PinnedImage> {
  private static final String INFIX = "-skep-";
  private static final int SHORT_ID_LENGTH = 12;
  private static final int MAX_TAG_LENGTH = 128 - INFIX.length() - SHORT_ID_LENGTH;
  private static final String NAME = "[a-zA-Z0-9][\\w.:/-]{0,254}:\\w[\\w.-]{0,127}";
  private static final Pattern TAG = Pattern.compile("(" + NAME + ")" + INFIX + "([0-9a-f]{12})");
  private static final Pattern REFERENCE = Pattern.compile(TAG + "@(sha256:\\2[0-9a-f]{52})");

  /** Truncates a tag that would be too long with the ID appended. */
  public PinnedImage {
    name = shortened(name);
  }

  private static String shortened(String name) {
    return name.substring(0, Math.min(name.length(), name.lastIndexOf(':') + 1 + MAX_TAG_LENGTH));
  }

  /** Whether an image with this familiar name can be pinned: it has a tag and is not an ID. */
  public static boolean isPinnableName(String name) {
    return name.matches(NAME) && !name.startsWith("sha256:") && !name.contains("/..");
  }

  /** Parses a spec's image reference; empty if it is not a pinned image. */
  public static Optional<PinnedImage> of(String reference) {
    if (!reference.contains(INFIX)) {
      return Optional.empty();
    }
    Matcher parts = REFERENCE.matcher(reference);
    return parts.matches() && isPinnableName(ImageName.familiar(parts.group(1)))
        ? Optional.of(new PinnedImage(ImageName.familiar(parts.group(1)), parts.group(3)))
        : Optional.empty();
  }

  public static Optional<PinnedImage> ofTask(@Nullable TaskSpec task) {
    return Optional.ofNullable(task)
        .map(TaskSpec::containerSpec)
        .map(ContainerSpec::image)
        .flatMap(PinnedImage::of);
  }

  /** Whether this has the form of a pinned image's {@link #tag}. */
  public static boolean isTag(String tag) {
    return TAG.matcher(tag).matches();
  }

  /**
   * Returns the repository, if the text is a pinned image's full reference or its tag. Access rules
   * that limit a user's images can only check these forms, so nodes refuse all others.
   */
  public static Optional<String> repositoryOf(String reference) {
    String name = ImageName.familiar(reference);
    return of(name)
        .map(PinnedImage::repository)
        .or(() -> Optional.of(name).filter(PinnedImage::isTag).map(ImageName::repository));
  }

  /** Whether this is the pinned tag of a build of the image with the given familiar name. */
  public static boolean isTagOf(String tag, String name) {
    Matcher parts = TAG.matcher(tag);
    return parts.matches() && parts.group(1).equals(shortened(name));
  }

  /** Whether it is a build of the image with this familiar name. */
  public boolean isNamed(String other) {
    return name.equals(shortened(other));
  }

  public String repository() {
    return name.substring(0, name.lastIndexOf(':'));
  }

  /** Returns the {@code repository:tag} under which nodes retain the image. */
  public String tag() {
    return name + INFIX + id.substring(id.indexOf(':') + 1).substring(0, SHORT_ID_LENGTH);
  }

  public String reference() {
    return tag() + "@" + id;
  }

  @Override
  public int compareTo(PinnedImage other) {
    return reference().compareTo(other.reference());
  }
}
