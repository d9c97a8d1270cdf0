package io.skep.entity.subscription;

import io.skep.model.Decrypter;
import io.skep.model.EntityKind;
import io.skep.model.SealedBytes;
import io.skep.model.SubscriptionId;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The state of a subscription to the swarm's events. {@code secret} signs the webhook requests. It
 * is encrypted with a key of its own, which is destroyed when the subscription is removed.
 */
public record Subscription(
    SubscriptionSpec spec,
    @Nullable SealedBytes secret,
    Progress progress,
    Instant createdAt,
    boolean removed) {
  /** Returns the name, which is unique while the subscription exists. */
  public String name() {
    return spec.name();
  }

  /** Returns a rejection if there is a signing secret that can no longer be decrypted. */
  public Optional<SecretLost> checkSecretReadable(SubscriptionId id, Decrypter keys) {
    return secret != null
            && keys.decryptPayload(EntityKind.SUBSCRIPTION.persistenceId(id.value()), secret)
                .isEmpty()
        ? Optional.of(new SecretLost(name()))
        : Optional.empty();
  }

  Subscription withProgress(Progress next) {
    return new Subscription(spec, secret, next, createdAt, removed);
  }
}
