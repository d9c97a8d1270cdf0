package io.skep.model.data;

import io.skep.model.ServiceId;

/**
 * A slot that has run with a local volume.
 *
 * @param serviceId that of the last service of this name that is known to have had the volume
 * @param slot {@link #GLOBAL} for the task of a global service on the volume's node
 * @param source the name of the volume in the spec, which may be a template
 */
public record SlotUse(String service, ServiceId serviceId, long slot, String source, Loss loss) {
  public static final long GLOBAL = -1;

  /** How the slot has lost data. The stored names never change. */
  public enum Loss {
    NONE,
    /** It has started on another node, without this volume. */
    LEFT,
    /** This volume was lost, and the slot's policy let it start with an empty one. */
    STARTED_EMPTY,
    /** The host shows another volume of this name, as on another disk, in place of the last one. */
    REVERTED,
    /**
     * An operator has let it go on without this copy, which may have the only rows of their kind.
     */
    ACCEPTED;

    /** Returns the loss after a start on another node. An earlier one stays open. */
    public Loss afterLeaving() {
      return this == NONE || this == ACCEPTED ? LEFT : this;
    }
  }

  /** Whether both are the same mount of the same slot. */
  public boolean sameAs(SlotUse other) {
    return service.equals(other.service) && slot == other.slot && source.equals(other.source);
  }

  public SlotUse with(Loss other) {
    return new SlotUse(service, serviceId, slot, source, other);
  }

  /** Returns the name of the slot, such as {@code db.1}; that of the service without a number. */
  public String slotName() {
    return slot > 0 ? service + "." + slot : service;
  }
}
