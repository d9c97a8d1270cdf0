package io.skep.model.data;

import io.skep.model.ServiceId;

/**
 * Records that a slot (one replica of a service) has used a local volume.
 *
 * @param serviceId the ID of the last service with this name that is known to have used the volume
 * @param slot the slot number, or {@link #GLOBAL} for the task of a global service
 * @param source the volume's name in the spec, which may be a template
 */
public record SlotUse(String service, ServiceId serviceId, long slot, String source, Loss loss) {
  public static final long GLOBAL = -1;

  /** How the slot has lost data, if it has. The names are persisted. */
  public enum Loss {
    NONE,
    /** The slot started on another node, without this volume. */
    LEFT,
    /** This volume was lost, and the slot's data policy let it start with an empty one. */
    STARTED_EMPTY,
    /** An older volume of this name, such as one on another disk, has replaced the latest. */
    REVERTED,
    /** An operator let the slot go on without this volume, which may still hold unique data. */
    ACCEPTED;

    /** Returns the loss after the slot starts on another node. An unaccepted loss is kept. */
    public Loss afterLeaving() {
      return this == NONE || this == ACCEPTED ? LEFT : this;
    }
  }

  public boolean isSameMount(SlotUse other) {
    return service.equals(other.service) && slot == other.slot && source.equals(other.source);
  }

  public SlotUse withLoss(Loss other) {
    return new SlotUse(service, serviceId, slot, source, other);
  }

  /** Returns a name such as {@code db.1}; just the service's name if the slot has no number. */
  public String slotName() {
    return slot > 0 ? service + "." + slot : service;
  }
}
