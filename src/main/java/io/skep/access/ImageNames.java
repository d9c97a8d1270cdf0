package io.skep.access;

import io.skep.model.image.PinnedImage;
import io.skep.model.spec.ServiceSpec;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Authorizes the use of images that are stored on a node instead of in a registry, and are sent
 * between nodes. Rules match such an image by its repository: its name without the tag.
 */
public final class ImageNames {
  private ImageNames() {}

  /**
   * Returns the permissions needed to give a service an image of this repository. None are needed
   * if its {@code old} spec already uses the repository, so that its team can roll it back.
   */
  public static List<Action> actionsToUse(String repository, @Nullable ServiceSpec old) {
    return old != null
            && PinnedImage.of(old.image())
                .filter(it -> it.repository().equals(repository))
                .isPresent()
        ? List.of()
        : List.of(new Action(Verb.USE, Kind.IMAGE, Map.of(VolumeNames.NAME_LABEL, repository)));
  }

  static boolean matchesWildcard(String name, String pattern) {
    return pattern.endsWith("*") && name.startsWith(pattern.substring(0, pattern.length() - 1));
  }
}
