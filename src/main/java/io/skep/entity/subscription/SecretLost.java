package io.skep.entity.subscription;

import io.skep.model.Rejection;

/** A webhook's requests cannot be signed, because the key that encrypted its secret is gone. */
public record SecretLost(String name) implements Rejection {
  @Override
  public String message() {
    return "the webhook of subscription %1$s has lost its signing secret, as after a restore from an export; remove it with 'skep subscription rm %1$s' and create it again"
        .formatted(name);
  }
}
