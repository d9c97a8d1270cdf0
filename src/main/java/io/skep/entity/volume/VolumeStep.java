package io.skep.entity.volume;

import java.util.Locale;

/** An operation that a CSI driver performs on a cluster volume. */
public enum VolumeStep {
  CREATE,
  ATTACH,
  MOUNT,
  UNMOUNT,
  DETACH,
  DELETE;

  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** Returns the step with the node that it concerns, such as {@code attach to n2}. */
  public String words(String node) {
    return switch (this) {
      case CREATE, DELETE -> word();
      case ATTACH -> "attach to " + node;
      case MOUNT, UNMOUNT -> word() + " on " + node;
      case DETACH -> "detach from " + node;
    };
  }
}
