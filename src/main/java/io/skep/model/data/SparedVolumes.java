package io.skep.model.data;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The volumes of a node that {@code docker volume prune} must skip, because services need them.
 *
 * @param expected the leader's records of this node's volumes; each says whether to spare it
 * @param prunesNamed whether the prune includes named volumes. If not, all expected volumes are
 *     skipped, because a volume retained for a replica counts as named even after its service is
 *     gone.
 */
public record SparedVolumes(List<ExpectedVolume> expected, boolean prunesNamed) {
  public static final SparedVolumes NONE = new SparedVolumes(List.of(), true);

  /** The name that Skep gives a volume which it sets aside, as when it moves data between nodes. */
  private static final Pattern RENAMED_COPY =
      Pattern.compile("(.*)\\.(moved|replaced|abandoned|kept)-[^.]*");

  public SparedVolumes {
    expected = List.copyOf(expected);
  }

  public boolean isEmpty() {
    return expected.stream().noneMatch(this::isSpared);
  }

  /** Whether to skip the volume. A renamed copy without a record is skipped if its original is. */
  public boolean contains(String name) {
    Matcher copy = RENAMED_COPY.matcher(name);
    return expected.stream()
        .filter(volume -> volume.name().equals(name))
        .findFirst()
        .map(this::isSpared)
        .orElseGet(() -> copy.matches() && contains(copy.group(1)));
  }

  private boolean isSpared(ExpectedVolume volume) {
    return volume.spared() || !prunesNamed;
  }
}
