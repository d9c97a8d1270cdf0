package io.skep.entity.secret;

import io.skep.model.SealedBytes;
import io.skep.model.spec.PayloadSpec;

/** Events of a secret. */
public sealed interface SecretEvent {
  /** The secret was created. Its encrypted payload is unreadable once the secret is removed. */
  record SecretCreated(PayloadSpec spec, SealedBytes payload) implements SecretEvent {}

  /** The labels were changed. */
  record SecretUpdated(PayloadSpec spec) implements SecretEvent {}

  /** The secret was removed; every manager destroys the key of its payload on this event. */
  record SecretRemoved() implements SecretEvent {}
}
