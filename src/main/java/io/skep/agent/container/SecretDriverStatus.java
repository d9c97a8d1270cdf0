package io.skep.agent.container;

import io.skep.protocol.AssignedTask;
import io.skep.protocol.DriverSupply;
import io.skep.protocol.Payload;
import java.util.Optional;

/** Reads from a task's assignment the state of the secrets that secret driver plugins supply. */
public final class SecretDriverStatus {
  private SecretDriverStatus() {}

  /** Whether the leader is still fetching the task's secrets from their drivers. */
  public static boolean arePending(AssignedTask task) {
    DriverSupply supply = task.dependencies().drivers();
    return supply != null && supply.awaitsDrivers();
  }

  /** Returns the error if a driver has failed to supply one of the task's secrets. */
  public static Optional<String> failure(AssignedTask task) {
    return Optional.ofNullable(task.dependencies().drivers()).map(DriverSupply::failure);
  }

  /** Whether the payload (the content of a secret or config) came from a secret driver. */
  static boolean isFromDriver(AssignedTask task, Payload payload) {
    DriverSupply supply = task.dependencies().drivers();
    return supply != null && supply.supplied().contains(payload.object());
  }
}
