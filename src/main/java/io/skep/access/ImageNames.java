package io.skep.access;

import io.skep.model.image.PinnedImage;
import io.skep.model.spec.ServiceSpec;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The right to have an image sent that lies on a node, which goes by its name without the tag. */
public final class ImageNames {
  private ImageNames() {}

  /**
   * Returns what it takes to give a service a build of this repository. One that has a build of it
   * already may have any other, so that its team can roll it back.
   *
   * @param old null for a new service
   */
  public static List<Action> toUse(String repository, @Nullable ServiceSpec old) {
    return old != null
            && PinnedImage.of(old.image())
                .filter(it -> it.repository().equals(repository))
                .isPresent()
        ? List.of()
        : List.of(new Action(Verb.USE, Kind.IMAGE, Map.of(VolumeNames.LABEL, repository)));
  }

  static boolean fits(String name, String pattern) {
    return pattern.endsWith("*") && name.startsWith(pattern.substring(0, pattern.length() - 1));
  }
}
