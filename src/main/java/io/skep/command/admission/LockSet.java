package io.skep.command.admission;

import java.util.Map;
import java.util.TreeMap;

/** Collects a command's locks, which hold off conflicting commands. Users see the locks' names. */
final class LockSet {
  private final String objectId;
  private final Map<String, String> modes = new TreeMap<>(); // mode by lock name

  LockSet(String objectId) {
    this.objectId = objectId;
  }

  /** Adds a lock that only commands to the same object share, as these run one at a time anyway. */
  LockSet exclusive(String name) {
    modes.put(name, objectId);
    return this;
  }

  /** Adds a lock that commands share if they take it in one mode. Two modes make it exclusive. */
  LockSet shared(String name, String mode) {
    modes.merge(name, mode, (one, other) -> one.equals(other) ? one : objectId);
    return this;
  }

  Map<String, String> toMap() {
    return modes;
  }
}
