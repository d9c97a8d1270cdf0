package io.skep.diagnosis.verdict;

import io.skep.entity.volume.Volume;
import java.util.Locale;

/** The state of a cluster volume in one word. */
public enum VolumeState {
  /** Its driver has not created it yet. */
  CREATING,
  /** It is attached to no node. */
  UNUSED,
  ATTACHED,
  /** No driver is called for it, since the swarm was restored. */
  SUSPENDED,
  /** Its driver is to destroy its data. */
  DELETING,
  /** It was removed by force, and is still attached. */
  REMOVED;

  /** Returns that of a volume. */
  public static VolumeState of(Volume volume) {
    if (!volume.listed()) {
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
    return volume.attached().isEmpty() ? UNUSED : ATTACHED;
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
