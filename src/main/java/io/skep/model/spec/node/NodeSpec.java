package io.skep.model.spec.node;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.skep.model.Immutable;
import io.skep.model.json.DockerJson;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The spec of a node, set by the operator. */
@DockerJson
public record NodeSpec(
    @Nullable String name,
    @JsonInclude @Nullable Map<String, String> labels,
    @JsonInclude @Nullable String role,
    @JsonInclude @Nullable String availability) {
  public NodeSpec {
    labels = Immutable.sortedOrEmpty(labels);
  }

  public NodeSpec withRole(NodeRole next) {
    return new NodeSpec(name, labels, next.toString(), availability);
  }
}
