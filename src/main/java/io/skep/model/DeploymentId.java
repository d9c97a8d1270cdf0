package io.skep.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Objects;

/** The ID of a deployment (one change of a whole stack): 25 base-36 characters, as in Docker. */
public record DeploymentId(@JsonValue String value) implements Comparable<DeploymentId> {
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
