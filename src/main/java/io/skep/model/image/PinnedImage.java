package io.skep.model.image;

import io.skep.model.spec.TaskSpec;
import io.skep.model.spec.container.ContainerSpec;
import io.skep.model.spec.container.ImageName;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * An image that comes from no registry, and is known by its ID. A spec names it as in {@code
 * shop:1-skep-0123456789ab@sha256:0123456789ab...}. The part before the {@code @} is what Docker's
 * tools show, and the tag under which nodes keep it, so that {@code docker image prune} leaves it.
 *
 * @param name as its user knows it, in the familiar form and with a tag
 * @param id the digest of its configuration. That is its ID in the classic image store, while that
 *     of containerd shows the digest of a manifest, which differs from node to node.
 */
public record PinnedImage(String name, String id) implements Comparable<PinnedImage> {
  private static final String MARK = "-skep-";
  private static final int SHORT = 12;
  private static final int LONGEST_TAG = 128 - MARK.length() - SHORT;
  private static final String NAME = "[a-zA-Z0-9][\\w.:/-]{0,254}:\\w[\\w.-]{0,127}";
  private static final Pattern TAG = Pattern.compile("(" + NAME + ")" + MARK + "([0-9a-f]{12})");
  private static final Pattern WHOLE = Pattern.compile(TAG + "@(sha256:\\2[0-9a-f]{52})");

  /** Shortens a tag that leaves no room for the ID. */
  public PinnedImage {
    name = shortened(name);
  }

  private static String shortened(String name) {
    return name.substring(0, Math.min(name.length(), name.lastIndexOf(':') + 1 + LONGEST_TAG));
  }

  /** Whether an image with this familiar name can be pinned: it has a tag, and is no ID. */
  public static boolean isName(String name) {
    return name.matches(NAME) && !name.startsWith("sha256:") && !name.contains("/..");
  }

  /** Reads the image of a spec; empty if it is not pinned by its ID. */
  public static Optional<PinnedImage> of(String reference) {
    if (!reference.contains(MARK)) {
      return Optional.empty();
    }
    Matcher parts = WHOLE.matcher(reference);
    return parts.matches() && isName(ImageName.familiar(parts.group(1)))
        ? Optional.of(new PinnedImage(ImageName.familiar(parts.group(1)), parts.group(3)))
        : Optional.empty();
  }

  /** Reads the image of a task. */
  public static Optional<PinnedImage> in(@Nullable TaskSpec task) {
    return Optional.ofNullable(task)
        .map(TaskSpec::containerSpec)
        .map(ContainerSpec::image)
        .flatMap(PinnedImage::of);
  }

  /** Whether this is a tag under which a node keeps such an image. */
  public static boolean isTag(String tag) {
    return TAG.matcher(tag).matches();
  }

  /**
   * Returns the repository of a pinned image, if a reference is its whole name or its tag. Only
   * these forms can be judged by the right {@code use:image}; nodes refuse all others.
   */
  public static Optional<String> repositoryOf(String reference) {
    String name = ImageName.familiar(reference);
    return of(name)
        .map(PinnedImage::repository)
        .or(() -> Optional.of(name).filter(PinnedImage::isTag).map(ImageName::repository));
  }

  /** Whether this is the tag of a build of the image with that familiar name. */
  public static boolean isTagOf(String tag, String name) {
    return tag.startsWith(shortened(name) + MARK) && isTag(tag);
  }

  /** Whether it is a build of the image with this familiar name. */
  public boolean isNamed(String other) {
    return name.equals(shortened(other));
  }

  /** Returns the name without its tag. */
  public String repository() {
    return name.substring(0, name.lastIndexOf(':'));
  }

  /** Returns the tag under which nodes keep it, with its repository. */
  public String tag() {
    return name + MARK + id.substring(id.indexOf(':') + 1).substring(0, SHORT);
  }

  /** Returns what a spec calls it. */
  public String reference() {
    return tag() + "@" + id;
  }

  @Override
  public int compareTo(PinnedImage other) {
    return reference().compareTo(other.reference());
  }
}
