package io.skep.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Objects;

/** The ID of a move of local volumes between nodes: 25 base-36 characters, as in Docker. */
public record MoveId(@JsonValue String value) implements Comparable<MoveId> {
  @JsonCreator
  public MoveId {
    Objects.requireNonNull(value, "value");
    if (value.isEmpty()) {
      throw new IllegalArgumentException("a move id: empty (expected: 25 characters of base 36)");
    }
  }

  @Override
  public int compareTo(MoveId other) {
    return value.compareTo(other.value);
  }

  @Override
  public String toString() {
    return value;
  }
}
