package io.skep.entity.secret;

import io.skep.entity.Decider;
import io.skep.entity.payload.PayloadCommand;
import io.skep.entity.payload.PayloadRules;
import io.skep.entity.payload.SealedPayload;
import io.skep.entity.secret.SecretEvent.SecretCreated;
import io.skep.entity.secret.SecretEvent.SecretRemoved;
import io.skep.entity.secret.SecretEvent.SecretUpdated;
import io.skep.model.Decision;
import io.skep.model.EntityKind;
import io.skep.model.Meta;
import org.jspecify.annotations.Nullable;

/**
 * Turns the commands of a secret into events, and applies the events to its state, a {@link
 * SealedPayload} (spec and encrypted data). Secrets and configs ("payloads") share these rules.
 */
public record SecretDecider(String id)
    implements Decider<PayloadCommand, SecretEvent, SealedPayload> {
  private PayloadRules<SecretEvent> rules() {
    return new PayloadRules<>(
        EntityKind.SECRET, id, SecretCreated::new, SecretUpdated::new, new SecretRemoved());
  }

  @Override
  public Decision<SecretEvent> decide(@Nullable SealedPayload state, PayloadCommand command) {
    return rules().decide(state, command);
  }

  @Override
  public SealedPayload apply(@Nullable SealedPayload state, SecretEvent event, Meta meta) {
    return switch (event) {
      case SecretCreated created ->
          PayloadRules.applyCreated(state, created.spec(), created.payload(), meta);
      case SecretUpdated updated -> rules().applyUpdated(state, updated.spec(), meta);
      case SecretRemoved removed -> rules().applyRemoved(state, meta);
    };
  }
}
