package io.skep.entity.volume;

import java.util.Optional;

/**
 * A slot that has had this volume of a group, and gets it again.
 *
 * @param service its name, which outlasts a removal of the service
 * @param slot its number, or the id of the node for a global service
 * @param target where it has mounted the volume
 */
public record Keeper(String service, String slot, String target) {
  /** Whether both are of one slot. */
  public boolean sameSlot(Keeper other) {
    return service.equals(other.service) && slot.equals(other.slot);
  }

  /** Returns the number of the slot; empty for a global service. */
  public Optional<Long> number() {
    return Optional.of(slot).filter(text -> text.matches("[1-9]\\d{0,17}")).map(Long::valueOf);
  }

  /** Returns the slot's name, such as {@code db.1}. */
  public String words() {
    return service + "." + slot;
  }
}
