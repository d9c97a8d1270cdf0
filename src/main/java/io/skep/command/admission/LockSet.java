package io.skep.command.admission;

import java.util.Map;
import java.util.TreeMap;

/** Collects the locks of one command. Lock names appear in messages to users. */
final class LockSet {
  private final String objectId;
  private final Map<String, String> modes = new TreeMap<>();

  LockSet(String objectId) {
    this.objectId = objectId;
  }

  /** Adds an exclusive lock. Commands to the same object share it; their entity serializes them. */
  LockSet exclusive(String name) {
    modes.put(name, objectId);
    return this;
  }

  /** Adds a lock that commands share if they take it in the same mode. */
  LockSet shared(String name, String mode) {
    modes.merge(name, mode, (one, other) -> one.equals(other) ? one : objectId);
    return this;
  }

  Map<String, String> toMap() {
    return modes;
  }
}
