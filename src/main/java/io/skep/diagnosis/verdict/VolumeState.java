package io.skep.diagnosis.verdict;

import io.skep.entity.volume.Volume;
import java.util.Locale;

/** The state of a cluster (CSI) volume, as shown to users. */
public enum VolumeState {
  /** Its driver has not created it yet. */
  CREATING,
  UNUSED,
  ATTACHED,
  /** Calls to its driver are blocked, because the swarm was restored from a backup. */
  SUSPENDED,
  /** Waiting for its driver to destroy the data. */
  DELETING,
  /** It was removed by force, and is still attached. */
  REMOVED;

  public static VolumeState of(Volume volume) {
    if (!volume.occupiesName()) { // no longer shown by Docker's API
      return REMOVED;
    }
    if (volume.suspended()) {
      return SUSPENDED;
    }
    if (volume.stage() == Volume.Stage.DELETING) {
      return DELETING;
    }
    if (volume.info() == null) {
      return CREATING;
    }
    // Only the attachments of nodes that may still access the data count.
    return volume.attachmentsWithAccess().isEmpty() ? UNUSED : ATTACHED;
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
