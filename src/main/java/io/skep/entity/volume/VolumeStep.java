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

  public String verb() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** Returns the step with the node that it concerns, such as {@code attach to n2}. */
  public String describe(String node) {
    return switch (this) {
      case CREATE, DELETE -> verb();
      case ATTACH -> "attach to " + node;
      case MOUNT, UNMOUNT -> verb() + " on " + node;
      case DETACH -> "detach from " + node;
    };
  }
}
