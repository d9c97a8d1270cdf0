package io.skep.model.spec.node;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.skep.model.json.DockerJson;
import io.skep.model.json.OmitZero;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What a CSI (Container Storage Interface) driver reports about its node. {@code nodeId} is the
 * driver's own ID for the host; a {@code maxVolumesPerNode} of 0 means no limit.
 */
@DockerJson
public record CsiInfo(
    String pluginName,
    @JsonProperty("NodeID") String nodeId,
    @OmitZero long maxVolumesPerNode,
    @Nullable Topology accessibleTopology) {

  public CsiInfo {
    pluginName = Objects.requireNonNullElse(pluginName, "");
    nodeId = Objects.requireNonNullElse(nodeId, "");
  }

  /** Whether both names refer to the same driver, as {@code x} and {@code x:latest} do. */
  public static boolean sameDriver(String one, String other) {
    return one.equals(other) || one.equals(other + ":latest") || other.equals(one + ":latest");
  }
}
