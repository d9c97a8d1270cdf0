package io.skep.entity.config;

import io.skep.entity.Decider;
import io.skep.entity.config.ConfigEvent.ConfigCreated;
import io.skep.entity.config.ConfigEvent.ConfigRemoved;
import io.skep.entity.config.ConfigEvent.ConfigUpdated;
import io.skep.entity.payload.PayloadCommand;
import io.skep.entity.payload.PayloadRules;
import io.skep.entity.payload.SealedPayload;
import io.skep.model.Decision;
import io.skep.model.EntityKind;
import io.skep.model.Meta;
import org.jspecify.annotations.Nullable;

/**
 * Turns commands for a Docker config into events, and events into its state. It uses the rules that
 * it shares with secrets; a {@link SealedPayload} is the state of either, with encrypted data.
 */
public record ConfigDecider(String id)
    implements Decider<PayloadCommand, ConfigEvent, SealedPayload> {
  private PayloadRules<ConfigEvent> rules() {
    return new PayloadRules<>(
        EntityKind.CONFIG, id, ConfigCreated::new, ConfigUpdated::new, new ConfigRemoved());
  }

  @Override
  public Decision<ConfigEvent> decide(@Nullable SealedPayload state, PayloadCommand command) {
    return rules().decide(state, command);
  }

  @Override
  public SealedPayload apply(@Nullable SealedPayload state, ConfigEvent event, Meta meta) {
    return switch (event) {
      case ConfigCreated created ->
          PayloadRules.applyCreated(state, created.spec(), created.payload(), meta);
      case ConfigUpdated updated -> rules().applyUpdated(state, updated.spec(), meta);
      case ConfigRemoved removed -> rules().applyRemoved(state, meta);
    };
  }
}
