package io.skep.command.admission;

import java.util.Map;
import java.util.TreeMap;

/** Collects the locks of one command. Lock names appear in messages to users. */
final class LockSet {
  private final String self;
  private final Map<String, String> modes = new TreeMap<>();

  LockSet(String self) {
    this.self = self;
  }

  /** Adds an exclusive lock. Commands to the same object share it; their entity serializes them. */
  LockSet alone(String name) {
    modes.put(name, self);
    return this;
  }

  /** Adds a lock that commands share if they take it in the same mode. */
  LockSet together(String name, String mode) {
    modes.merge(name, mode, (one, other) -> one.equals(other) ? one : self);
    return this;
  }

  Map<String, String> all() {
    return modes;
  }
}
