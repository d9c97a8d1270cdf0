package io.skep.api.secret;

import io.skep.command.Commands;
import io.skep.entity.CommandResult;
import io.skep.entity.payload.PayloadCommand;
import io.skep.entity.payload.SealedPayload;
import io.skep.model.EntityKind;
import io.skep.model.Meta;
import io.skep.model.SecretId;
import io.skep.model.spec.PayloadSpec;
import io.skep.model.spec.fault.SpecFault;
import io.skep.model.spec.validation.PayloadSpecs;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/** The secret-specific part of the routes for secrets and configs. */
public final class SecretKind implements PayloadKind<SecretId> {
  @Override
  public EntityKind entityKind() {
    return EntityKind.SECRET;
  }

  @Override
  public boolean showsPayload() {
    return false;
  }

  @Override
  public String goTypeName() { // as in Docker's error messages
    return "SecretSpec";
  }

  @Override
  public Set<String> supportedFilters() {
    return Set.of("id", "label", "name", "names");
  }

  @Override
  public PayloadSpec storedSpec(PayloadSpec sent) {
    return sent;
  }

  @Override
  public SecretId id(String text) {
    return new SecretId(text);
  }

  @Override
  public Map<SecretId, Versioned<SealedPayload>> all(SwarmView view) {
    return view.shared().secrets();
  }

  @Override
  public Optional<SpecFault> validate(PayloadSpec spec, int size) {
    return PayloadSpecs.validateSecret(spec, size);
  }

  @Override
  public CompletionStage<CommandResult> execute(
      Commands commands, SecretId id, PayloadCommand command, Meta meta) {
    return commands.secret(id, command, meta);
  }
}
