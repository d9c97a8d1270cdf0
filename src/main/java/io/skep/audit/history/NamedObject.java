package io.skep.audit.history;

import io.skep.model.EntityKind;

/**
 * An object that exists, or has existed.
 *
 * @param name its last name, such as {@code web} or {@code web.1}; empty if it has none, or if the
 *     retention has removed it
 * @param createdIndex its first event
 * @param lastIndex its last event; of a removed object, the view before that event still has it
 */
public record NamedObject(
    EntityKind kind, String id, String name, long createdIndex, long lastIndex, boolean isRemoved) {
  /** Returns the name under which the log keeps its events. */
  public String persistenceId() {
    return kind.persistenceId(id);
  }
}
