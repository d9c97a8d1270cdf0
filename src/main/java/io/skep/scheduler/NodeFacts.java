package io.skep.scheduler;

import io.skep.entity.node.Node;
import io.skep.model.NodeId;
import io.skep.model.constraint.ConstrainedNode;
import io.skep.model.spec.node.EngineDescription;
import io.skep.model.spec.node.NodeDescription;
import io.skep.model.spec.node.Platform;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Extracts the properties of a node that placement constraints can refer to. */
public final class NodeFacts {
  private NodeFacts() {}

  public static ConstrainedNode forConstraints(NodeId id, Node node) {
    NodeDescription description = node.description();
    Platform platform = description == null ? null : description.platform();
    EngineDescription engine = description == null ? null : description.engine();
    Map<String, String> labels = node.spec().labels();
    Map<String, String> engineLabels = engine == null ? null : engine.labels();
    return new ConstrainedNode(
        id.value(),
        description == null ? "" : orEmpty(description.hostname()),
        orEmpty(node.status().address()),
        orEmpty(node.spec().role()),
        platform == null ? "" : orEmpty(platform.os()),
        platform == null ? "" : orEmpty(platform.architecture()),
        labels == null ? Map.of() : labels,
        engineLabels == null ? Map.of() : engineLabels);
  }

  private static String orEmpty(@Nullable String text) {
    return text == null ? "" : text;
  }
}
