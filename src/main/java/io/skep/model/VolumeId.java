package io.skep.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Objects;

/** The id of a cluster volume: 25 characters of base 36, as for Docker's objects. */
public record VolumeId(@JsonValue String value) implements Comparable<VolumeId> {
  @JsonCreator
  public VolumeId {
    Objects.requireNonNull(value, "value");
    if (value.isEmpty()) {
      throw new IllegalArgumentException("a volume id: empty (expected: 25 characters of base 36)");
    }
  }

  @Override
  public int compareTo(VolumeId other) {
    return value.compareTo(other.value);
  }

  @Override
  public String toString() {
    return value;
  }
}
