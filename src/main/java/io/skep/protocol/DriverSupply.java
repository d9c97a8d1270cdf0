package io.skep.protocol;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of fetching a task's secrets from secret driver plugins. The agent decides how to
 * react, because only it knows whether the container already has the secret files.
 *
 * @param supplied the secrets from drivers, as {@code secret|ID}; empty until all have arrived
 * @param failure why a secret has no value; null if none has failed
 */
public record DriverSupply(List<String> supplied, @Nullable String failure) {
  /** The leader has called the drivers, and sends the task again when they have answered. */
  public static final DriverSupply PENDING = new DriverSupply(List.of(), null);

  public DriverSupply {
    supplied = List.copyOf(supplied);
  }

  /** Whether the drivers have not answered yet. */
  public boolean awaitsDrivers() {
    return supplied.isEmpty() && failure == null;
  }
}
