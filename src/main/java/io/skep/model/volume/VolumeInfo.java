package io.skep.model.volume;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.skep.model.Immutable;
import io.skep.model.json.DockerJson;
import io.skep.model.json.OmitZero;
import io.skep.model.spec.node.Topology;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** What a CSI driver reported about a volume that it created, including its ID for it. */
@DockerJson
public record VolumeInfo(
    @OmitZero long capacityBytes,
    Map<String, String> volumeContext,
    @JsonProperty("VolumeID") String volumeId,
    List<Topology> accessibleTopology) { // empty if all nodes can reach the volume

  public VolumeInfo {
    volumeContext = Immutable.sortedOrEmpty(volumeContext);
    accessibleTopology = accessibleTopology == null ? List.of() : List.copyOf(accessibleTopology);
  }

  /** Whether a node with the given topology can use the volume; true if the node has none. */
  public boolean isAccessibleFrom(@Nullable Topology nodeTopology) {
    return nodeTopology == null
        || accessibleTopology.isEmpty()
        || accessibleTopology.stream().anyMatch(each -> each.contains(nodeTopology));
  }
}
