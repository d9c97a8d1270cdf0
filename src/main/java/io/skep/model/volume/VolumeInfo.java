package io.skep.model.volume;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.skep.model.Immutable;
import io.skep.model.json.DockerJson;
import io.skep.model.json.OmitZero;
import io.skep.model.spec.node.Topology;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What a driver has said of a volume that it created.
 *
 * @param volumeId the driver's id
 * @param accessibleTopology empty if all nodes can reach it
 */
@DockerJson
public record VolumeInfo(
    @OmitZero long capacityBytes,
    Map<String, String> volumeContext,
    @JsonProperty("VolumeID") String volumeId,
    List<Topology> accessibleTopology) {

  /** Copies the collections, and takes absent ones as empty. */
  public VolumeInfo {
    volumeContext = Immutable.sortedOrEmpty(volumeContext);
    accessibleTopology = accessibleTopology == null ? List.of() : List.copyOf(accessibleTopology);
  }

  /** Whether a node in this place can use the volume; one that names no place can. */
  public boolean reaches(@Nullable Topology place) {
    return place == null
        || accessibleTopology.isEmpty()
        || accessibleTopology.stream().anyMatch(each -> each.contains(place));
  }
}
