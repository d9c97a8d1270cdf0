package io.skep.model;

import java.util.List;
import java.util.stream.Collectors;

/**
 * A local volume that a task starts without, because the volume stayed behind on another node.
 *
 * @param why why the task does not run on that node, such as {@code drained}
 * @param olderCopy whether the task's slot has used a volume of this name on its new node before
 */
public record LeftData(String volume, NodeId node, String hostname, String why, boolean olderCopy) {
  /** The prefix of {@code why} if the task's spec excludes the node. */
  public static final String EXCLUDED_PREFIX = "excluded by ";

  /**
   * Returns the warning for users. If every volume has an older copy on the new node, the text does
   * not claim that data is missing, because that copy may be the one that users want.
   */
  public static String describe(List<LeftData> leftBehind) {
    boolean allHaveOlderCopy = leftBehind.stream().allMatch(LeftData::olderCopy);
    return leftBehind.stream()
        .map(
            each ->
                "volume %s %s on %s (%s)"
                        .formatted(
                            each.volume, allHaveOlderCopy ? "stays" : "is", each.hostname, each.why)
                    + (each.olderCopy && !allHaveOlderCopy ? " and an older copy is used" : ""))
        .collect(
            Collectors.joining(
                ", ",
                allHaveOlderCopy
                    ? "goes back to an earlier copy of its data; what it has since written to "
                    : "starts without its data: ",
                ""));
  }
}
