package io.skep.model;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Objects;

/** The id of a subscription to events: 25 characters of base 36, as for Docker's objects. */
public record SubscriptionId(@JsonValue String value) implements Comparable<SubscriptionId> {
  @JsonCreator
  public SubscriptionId {
    Objects.requireNonNull(value, "value");
    if (value.isEmpty()) {
      throw new IllegalArgumentException(
          "a subscription id: empty (expected: 25 characters of base 36)");
    }
  }

  @Override
  public int compareTo(SubscriptionId other) {
    return value.compareTo(other.value);
  }

  @Override
  public String toString() {
    return value;
  }
}
