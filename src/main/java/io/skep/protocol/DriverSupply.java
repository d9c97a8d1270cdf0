package io.skep.protocol;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How far the drivers of a task's secrets have got. The agent decides what follows from it, as only
 * it knows whether the container has its files already.
 *
 * @param supplied the payloads that came from drivers, as {@code secret|ID}; empty until all came
 * @param failure why a secret has no value; null if none has failed
 */
public record DriverSupply(List<String> supplied, @Nullable String failure) {
  /** The leader has asked, and assigns the task again when it has the answers. */
  public static final DriverSupply AWAITED = new DriverSupply(List.of(), null);

  /** Copies the list. */
  public DriverSupply {
    supplied = List.copyOf(supplied);
  }

  /** Whether the answers are still to come. */
  public boolean awaited() {
    return supplied.isEmpty() && failure == null;
  }
}
