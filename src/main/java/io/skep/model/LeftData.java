package io.skep.model;

import java.util.List;
import java.util.stream.Collectors;

/**
 * A volume that a task starts without, because it is on another node.
 *
 * @param why the reason why the task is not there, such as {@code drained}
 * @param olderCopy whether the slot has used a volume of this name on its new node before
 */
public record LeftData(String volume, NodeId node, String hostname, String why, boolean olderCopy) {
  /** How the reason begins if the spec of the task rules the node out. */
  public static final String EXCLUDED = "excluded by ";

  /**
   * Returns the sentence that tells users of these volumes. A slot that goes back to a copy is not
   * said to lack its data, as that copy may be the one that its users want.
   */
  public static String words(List<LeftData> all) {
    boolean goesBack = all.stream().allMatch(LeftData::olderCopy);
    return all.stream()
        .map(
            each ->
                "volume %s %s on %s (%s)"
                        .formatted(each.volume, goesBack ? "stays" : "is", each.hostname, each.why)
                    + (each.olderCopy && !goesBack ? " and an older copy is used" : ""))
        .collect(
            Collectors.joining(
                ", ",
                goesBack
                    ? "goes back to an earlier copy of its data; what it has since written to "
                    : "starts without its data: ",
                ""));
  }
}
