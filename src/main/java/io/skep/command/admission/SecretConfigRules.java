package io.skep.command.admission;

import io.skep.entity.payload.PayloadCommand;
import io.skep.entity.payload.PayloadCommand.CreatePayload;
import io.skep.entity.payload.PayloadCommand.RemovePayload;
import io.skep.entity.payload.PayloadCommand.UpdatePayload;
import io.skep.entity.payload.PayloadRejection.InUse;
import io.skep.entity.payload.SealedPayload;
import io.skep.entity.service.Service;
import io.skep.model.ConfigId;
import io.skep.model.EntityKind;
import io.skep.model.ObjectRejection.NameTaken;
import io.skep.model.Rejection;
import io.skep.model.SecretId;
import io.skep.model.spec.ServiceSpec;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Admission rules for secrets and configs ("payloads", sealed if encrypted): names are unique, and
 * none in use is removed. A rule has a check of the swarm's state (the view), and a map of lock
 * names to modes. Commands that hold one lock in different modes do not run concurrently.
 */
public final class SecretConfigRules {

  private SecretConfigRules() {}

  public static AdmissionRule of(SecretId id, PayloadCommand command) {
    return rule(
        EntityKind.SECRET,
        id.value(),
        command,
        view -> view.shared().secrets().get(id),
        spec ->
            ReferenceRules.secrets(spec).stream().anyMatch(r -> id.value().equals(r.secretId())));
  }

  public static AdmissionRule of(ConfigId id, PayloadCommand command) {
    return rule(
        EntityKind.CONFIG,
        id.value(),
        command,
        view -> view.shared().configs().get(id),
        spec ->
            ReferenceRules.configs(spec).stream().anyMatch(r -> id.value().equals(r.configId())));
  }

  private interface Finder {
    @Nullable Versioned<SealedPayload> find(SwarmView view);
  }

  private static AdmissionRule rule(
      EntityKind kind,
      String id,
      PayloadCommand command,
      Finder finder,
      Predicate<ServiceSpec> isUsedBy) {
    return switch (command) {
      case CreatePayload create -> {
        String name = Objects.requireNonNullElse(create.spec().name(), "");
        yield new AdmissionRule(
            Map.of(LockNames.name(kind, name), id), view -> checkNameFree(view, kind, id, name));
      }
      case RemovePayload remove ->
          new AdmissionRule(
              Map.of(LockNames.object(kind, id), LockNames.REMOVED),
              view ->
                  checkUnused(view, kind, finder.find(view), isUsedBy)
                      .or(() -> VolumeRules.checkSecretUnused(view, id)));
      case UpdatePayload update -> AdmissionRule.NONE;
    };
  }

  static Optional<Rejection> checkNameFree(
      SwarmView view, EntityKind kind, String id, String name) {
    return view.shared()
        .named(kind, name)
        .filter(other -> !other.equals(id))
        .map(other -> new NameTaken(kind, name));
  }

  private static Optional<Rejection> checkUnused(
      SwarmView view,
      EntityKind kind,
      @Nullable Versioned<SealedPayload> entry,
      Predicate<ServiceSpec> isUsedBy) {
    List<String> users =
        view.services().values().stream()
            .map(Versioned::value)
            .filter(
                service ->
                    isUsedBy.test(service.spec())
                        // The tasks that are not canaries may still run the previous spec.
                        || isUsedBy.test(service.withoutCanaries().spec()))
            .map(Service::name)
            .sorted()
            .toList();
    String name = entry == null ? "" : entry.value().name();
    return users.isEmpty() ? Optional.empty() : Optional.of(new InUse(kind, name, users));
  }
}
