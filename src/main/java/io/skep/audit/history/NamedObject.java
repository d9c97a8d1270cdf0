package io.skep.audit.history;

import io.skep.model.EntityKind;

/**
 * An existing or removed swarm object, such as a service or task, as found by its name or ID.
 *
 * @param name its last name, such as {@code web} or {@code web.1}; empty if it has none, or if the
 *     events with the name have expired
 * @param createdIndex the log index of its first event
 * @param lastIndex the log index of its last event; a removed object still exists just before it
 */
public record NamedObject(
    EntityKind kind, String id, String name, long createdIndex, long lastIndex, boolean isRemoved) {
  public String persistenceId() {
    return kind.persistenceId(id);
  }
}
