package io.skep.scheduler;

import io.skep.model.spec.Placement;
import io.skep.model.spec.PlacementPreference;
import io.skep.model.spec.SpreadOver;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A node or engine label, such as {@code node.labels.zone}, over whose values tasks are spread. */
record SpreadLabel(String descriptor, boolean isEngineLabel, String key) {
  private static final String NODE_LABEL = "node.labels.";
  private static final String ENGINE_LABEL = "engine.labels.";

  /** Returns the labels of a placement's preferences, in order. Ignores invalid descriptors. */
  static List<SpreadLabel> of(@Nullable Placement placement) {
    List<PlacementPreference> preferences = placement == null ? null : placement.preferences();
    List<SpreadLabel> labels = new ArrayList<>();
    if (preferences != null) {
      for (PlacementPreference preference : preferences) {
        SpreadOver spread = preference.spread();
        String descriptor = spread == null ? null : spread.spreadDescriptor();
        if (descriptor != null && hasPrefix(NODE_LABEL, descriptor)) {
          labels.add(new SpreadLabel(descriptor, false, descriptor.substring(NODE_LABEL.length())));
        } else if (descriptor != null && hasPrefix(ENGINE_LABEL, descriptor)) {
          labels.add(
              new SpreadLabel(descriptor, true, descriptor.substring(ENGINE_LABEL.length())));
        }
      }
    }
    return labels;
  }

  private static boolean hasPrefix(String prefix, String descriptor) {
    return descriptor.length() > prefix.length()
        && descriptor.regionMatches(true, 0, prefix, 0, prefix.length());
  }

  String value(NodeInfo node) {
    Map<String, String> labels =
        isEngineLabel ? node.constraintFacts().engineLabels() : node.constraintFacts().labels();
    return labels.getOrDefault(key, "");
  }
}
