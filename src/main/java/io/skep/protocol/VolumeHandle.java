package io.skep.protocol;

import io.skep.model.Immutable;
import io.skep.model.VolumeId;
import io.skep.model.volume.AccessMode;
import io.skep.model.volume.VolumeInfo;
import java.util.Map;

/**
 * What a driver is told of a volume that it has created.
 *
 * @param publishContext what it has answered when it attached the volume to the node
 * @param secrets never stored
 */
public record VolumeHandle(
    VolumeId id,
    String driver,
    VolumeInfo info,
    AccessMode mode,
    Map<String, String> publishContext,
    Map<String, String> secrets) {

  /** Copies the maps. */
  public VolumeHandle {
    publishContext = Immutable.sortedOrEmpty(publishContext);
    secrets = Immutable.sortedOrEmpty(secrets);
  }

  @Override
  public String toString() {
    return "volume " + id;
  }
}
