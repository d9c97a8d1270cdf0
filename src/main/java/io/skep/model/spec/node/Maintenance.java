package io.skep.model.spec.node;

import io.skep.model.Immutable;

/**
 * The label that marks a node as down only briefly, as for a reboot. Replicas whose data is on such
 * a node wait for it without a time limit. A drain of the node moves the tasks that can run
 * elsewhere, and leaves the others running until the drain's deadline, because the replacements of
 * the moved tasks may need them in order to start.
 */
public final class Maintenance {
  public static final String LABEL = "io.skep.maintenance";

  /** The label of a node that {@code skep reboot} has not finished with. */
  public static final String REBOOT_LABEL = "io.skep.reboot";

  private Maintenance() {}

  public static boolean isEnabled(NodeSpec spec) {
    return "true".equals(Immutable.sortedOrEmpty(spec.labels()).get(LABEL));
  }

  /** Returns the CLI command that set the label. Running it again resumes the maintenance. */
  public static String resumeCommand(NodeSpec spec) {
    return Immutable.sortedOrEmpty(spec.labels()).containsKey(REBOOT_LABEL)
        ? "skep reboot"
        : "skep upgrade nodes";
  }
}
