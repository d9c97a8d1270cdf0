package io.skep.model.spec.node;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.skep.model.json.DockerJson;
import io.skep.model.json.OmitZero;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What a driver says of the node that it runs on.
 *
 * @param nodeId the driver's name for the host
 * @param maxVolumesPerNode 0 for no limit
 */
@DockerJson
public record CsiInfo(
    String pluginName,
    @JsonProperty("NodeID") String nodeId,
    @OmitZero long maxVolumesPerNode,
    @Nullable Topology accessibleTopology) {

  /** Takes absent texts as empty. */
  public CsiInfo {
    pluginName = Objects.requireNonNullElse(pluginName, "");
    nodeId = Objects.requireNonNullElse(nodeId, "");
  }

  /** Whether two names are those of one driver, as {@code x} and {@code x:latest} are. */
  public static boolean sameDriver(String one, String other) {
    return one.equals(other) || one.equals(other + ":latest") || other.equals(one + ":latest");
  }
}
