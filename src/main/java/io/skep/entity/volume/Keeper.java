package io.skep.entity.volume;

import java.util.Optional;

/**
 * A service replica (slot) that picked a cluster volume from a volume group, and keeps it.
 *
 * @param service the service's name, because names survive re-creating the service
 * @param slot the slot's number, or the id of the node for a global service
 * @param target the mount path in the container
 */
public record Keeper(String service, String slot, String target) {
  public boolean sameSlot(Keeper other) {
    return service.equals(other.service) && slot.equals(other.slot);
  }

  /** Returns the number of the slot; empty for a global service. */
  public Optional<Long> slotNumber() {
    return Optional.of(slot).filter(text -> text.matches("[1-9]\\d{0,17}")).map(Long::valueOf);
  }

  public String slotName() {
    return service + "." + slot;
  }
}
