package io.skep.entity.payload;

import io.skep.model.SealedBytes;
import io.skep.model.spec.PayloadSpec;

/** Commands to a secret or a config. The caller validates specs and seals (encrypts) payloads. */
public sealed interface PayloadCommand {
  /** Creates the object. The admission rules have checked that its name is free. */
  record CreatePayload(PayloadSpec spec, SealedBytes sealed) implements PayloadCommand {}

  /** Changes only the labels, if the object still has this {@link SealedPayload#revision}. */
  record UpdatePayload(PayloadSpec spec, long expectedRevision) implements PayloadCommand {}

  /** Removes the object. The admission rules have checked that no service uses it. */
  record RemovePayload() implements PayloadCommand {}
}
