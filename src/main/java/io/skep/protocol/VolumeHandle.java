package io.skep.protocol;

import io.skep.model.Immutable;
import io.skep.model.VolumeId;
import io.skep.model.volume.AccessMode;
import io.skep.model.volume.VolumeInfo;
import java.util.Map;

/**
 * The arguments that identify an existing cluster volume to its driver (a CSI plugin), including
 * the CSI publish context from attaching it to the node. The driver's secrets are never stored.
 */
public record VolumeHandle(
    VolumeId id,
    String driver,
    VolumeInfo info,
    AccessMode mode,
    Map<String, String> publishContext,
    Map<String, String> secrets) {

  public VolumeHandle {
    publishContext = Immutable.sortedOrEmpty(publishContext);
    secrets = Immutable.sortedOrEmpty(secrets);
  }

  @Override
  public String toString() {
    return "volume " + id;
  }
}
