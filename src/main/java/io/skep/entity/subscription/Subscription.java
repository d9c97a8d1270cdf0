package io.skep.entity.subscription;

import io.skep.model.Decrypter;
import io.skep.model.EntityKind;
import io.skep.model.SealedBytes;
import io.skep.model.SubscriptionId;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The state of a subscription.
 *
 * @param secret signs what is sent to the webhook; encrypted with a key of its own
 * @param removed whether it was removed, and the key of the secret destroyed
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

  /** Returns why nothing can be sent, if there is a secret that cannot be decrypted. */
  public Optional<SecretLost> lostSecret(SubscriptionId id, Decrypter keys) {
    return secret != null
            && keys.payload(EntityKind.SUBSCRIPTION.persistenceId(id.value()), secret).isEmpty()
        ? Optional.of(new SecretLost(name()))
        : Optional.empty();
  }

  Subscription with(Progress next) {
    return new Subscription(spec, secret, next, createdAt, removed);
  }
}
