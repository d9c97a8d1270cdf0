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

  /** Returns the sentence that tells users of these volumes. */
  public static String words(List<LeftData> all) {
    return all.stream()
        .map(
            each ->
                "volume %s is on %s (%s)".formatted(each.volume, each.hostname, each.why)
                    + (each.olderCopy ? " and an older copy is used" : ""))
        .collect(Collectors.joining(", ", "starts without its data: ", ""));
  }
}
