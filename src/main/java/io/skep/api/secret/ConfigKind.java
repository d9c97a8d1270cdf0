package io.skep.api.secret;

import io.skep.command.Commands;
import io.skep.entity.CommandResult;
import io.skep.entity.payload.PayloadCommand;
import io.skep.entity.payload.SealedPayload;
import io.skep.model.ConfigId;
import io.skep.model.EntityKind;
import io.skep.model.Meta;
import io.skep.model.spec.PayloadSpec;
import io.skep.model.spec.fault.SpecFault;
import io.skep.model.spec.validation.PayloadSpecs;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/** The config-specific part of the routes that secrets and configs ("payloads") share. */
public final class ConfigKind implements PayloadKind<ConfigId> {
  @Override
  public EntityKind entityKind() {
    return EntityKind.CONFIG;
  }

  @Override
  public boolean showsPayload() { // unlike a secret's, a config's data can be inspected
    return true;
  }

  @Override
  public String goTypeName() { // for imitating Docker's JSON errors
    return "ConfigSpec";
  }

  @Override
  public Set<String> supportedFilters() {
    return Set.of("id", "label", "name");
  }

  /** Removes the driver. Configs have none, and Swarm ignores it too. */
  @Override
  public PayloadSpec storedSpec(PayloadSpec sent) {
    return new PayloadSpec(sent.name(), sent.labels(), null, sent.templating());
  }

  @Override
  public ConfigId id(String text) {
    return new ConfigId(text);
  }

  @Override
  public Map<ConfigId, Versioned<SealedPayload>> all(SwarmView view) { // sealed: encrypted
    return view.shared().configs();
  }

  @Override
  public Optional<SpecFault> validate(PayloadSpec spec, int size) {
    return PayloadSpecs.validateConfig(spec, size);
  }

  @Override
  public CompletionStage<CommandResult> execute(
      Commands commands, ConfigId id, PayloadCommand command, Meta meta) {
    return commands.config(id, command, meta);
  }
}
