package io.skep.audit.history;

import io.skep.model.EntityKind;

/**
 * An existing or removed object, as found by its name or id.
 *
 * @param name its last name, such as {@code web} or {@code web.1}; empty if it has none, or if
 *     retention has removed it
 * @param createdIndex the log index of its first event
 * @param lastIndex the log index of its last event; a removed object still exists just before it
 */
public record NamedObject(
    EntityKind kind, String id, String name, long createdIndex, long lastIndex, boolean isRemoved) {
  public String persistenceId() {
    return kind.persistenceId(id);
  }
}
