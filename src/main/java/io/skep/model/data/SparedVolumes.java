package io.skep.model.data;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The volumes of a node that a prune must pass over.
 *
 * @param alsoNamed whether the prune takes named volumes too. A volume that a slot keeps is a named
 *     one, even after its service is removed.
 */
public record SparedVolumes(List<ExpectedVolume> expected, boolean alsoNamed) {
  public static final SparedVolumes NONE = new SparedVolumes(List.of(), true);

  private static final Pattern SET_ASIDE =
      Pattern.compile("(.*)\\.(moved|replaced|abandoned|kept)-[^.]*");

  /** Copies the list. */
  public SparedVolumes {
    expected = List.copyOf(expected);
  }

  public boolean isEmpty() {
    return expected.stream().noneMatch(this::isSpared);
  }

  /** A copy that the node has set aside counts as its original until the leader describes it. */
  public boolean contains(String name) {
    Matcher copy = SET_ASIDE.matcher(name);
    return expected.stream()
        .filter(volume -> volume.name().equals(name))
        .findFirst()
        .map(this::isSpared)
        .orElseGet(() -> copy.matches() && contains(copy.group(1)));
  }

  private boolean isSpared(ExpectedVolume volume) {
    return volume.spared() || !alsoNamed;
  }
}
