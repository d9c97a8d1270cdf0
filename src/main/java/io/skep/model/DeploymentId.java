package io.skep.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Objects;

/** The id of a deployment: 25 characters of base 36, as for Docker's objects. */
public record DeploymentId(@JsonValue String value) implements Comparable<DeploymentId> {
  /** Refuses an empty id. */
  @JsonCreator
  public DeploymentId {
    Objects.requireNonNull(value, "value");
    if (value.isEmpty()) {
      throw new IllegalArgumentException(
          "a deployment id: empty (expected: 25 characters of base 36)");
    }
  }

  @Override
  public int compareTo(DeploymentId other) {
    return value.compareTo(other.value);
  }

  @Override
  public String toString() {
    return value;
  }
}
