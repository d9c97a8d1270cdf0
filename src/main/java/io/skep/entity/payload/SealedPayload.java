package io.skep.entity.payload;

import io.skep.model.SealedBytes;
import io.skep.model.spec.PayloadSpec;
import java.time.Instant;

/**
 * The state of a secret or a config. {@code sealed} is its data, encrypted with a key of its own
 * that is destroyed on removal. The revision counts the changes of its spec, from 1.
 */
public record SealedPayload(
    PayloadSpec spec,
    SealedBytes sealed,
    long revision,
    Instant createdAt,
    Instant updatedAt,
    boolean removed) {
  public String name() {
    String name = spec.name();
    return name == null ? "" : name;
  }
}
