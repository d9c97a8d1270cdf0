package io.skep.agent;

import io.skep.protocol.AssignedTask;
import io.skep.protocol.DriverSupply;
import io.skep.protocol.Payload;
import java.util.Optional;

/** What an assignment says of the values that secret drivers supply. */
final class DriverValues {
  private DriverValues() {}

  /** Whether the leader is still asking for them. */
  static boolean areAwaited(AssignedTask task) {
    DriverSupply supply = task.met().drivers();
    return supply != null && supply.awaited();
  }

  /** Why they will not come; empty if no driver has failed. */
  static Optional<String> failure(AssignedTask task) {
    return Optional.ofNullable(task.met().drivers()).map(DriverSupply::failure);
  }

  /** Whether a payload is one of them. */
  static boolean include(AssignedTask task, Payload payload) {
    DriverSupply supply = task.met().drivers();
    return supply != null && supply.supplied().contains(payload.object());
  }
}
