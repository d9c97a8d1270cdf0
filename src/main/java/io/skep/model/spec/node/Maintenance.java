package io.skep.model.spec.node;

import io.skep.model.Immutable;

/**
 * The label of a node that is away for a short time only, as for a reboot. Its slots wait for their
 * data without a time limit. A drain moves the tasks that can run elsewhere, and leaves the others
 * running until its deadline, because the replacements of the first may need them to start.
 */
public final class Maintenance {
  public static final String LABEL = "io.skep.maintenance";

  /** The label of a node that {@code skep reboot} has not finished with. */
  public static final String REBOOT_LABEL = "io.skep.reboot";

  private Maintenance() {}

  /** Whether a node has the label. */
  public static boolean isOn(NodeSpec spec) {
    return "true".equals(Immutable.sortedOrEmpty(spec.labels()).get(LABEL));
  }

  /** Returns the command that has set the label, and that goes on if it is run again. */
  public static String command(NodeSpec spec) {
    return Immutable.sortedOrEmpty(spec.labels()).containsKey(REBOOT_LABEL)
        ? "skep reboot"
        : "skep upgrade nodes";
  }
}
