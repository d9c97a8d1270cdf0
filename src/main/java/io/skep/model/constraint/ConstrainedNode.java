package io.skep.model.constraint;

import io.skep.model.Immutable;
import java.util.Map;

/** The node properties that placement constraints can refer to; unknown values are empty. */
public record ConstrainedNode(
    String id,
    String hostname,
    String address,
    String role,
    String os,
    String architecture,
    Map<String, String> labels,
    Map<String, String> engineLabels) {
  public ConstrainedNode {
    labels = Immutable.sortedOrEmpty(labels);
    engineLabels = Immutable.sortedOrEmpty(engineLabels);
  }
}
