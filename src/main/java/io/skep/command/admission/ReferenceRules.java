package io.skep.command.admission;

import io.skep.entity.service.ServiceRejection.ReferencesNotFound;
import io.skep.model.EntityKind;
import io.skep.model.Rejection;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskSpec;
import io.skep.model.spec.container.ConfigReference;
import io.skep.model.spec.container.ContainerSpec;
import io.skep.model.spec.container.SecretReference;
import io.skep.state.SwarmView;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Checks that the secrets and configs that a service refers to exist, and locks them. */
final class ReferenceRules {
  private ReferenceRules() {}

  /** Takes shared locks, so that no secret or config of the spec is removed concurrently. */
  static void lock(ServiceSpec spec, LockSet locks) {
    secrets(spec)
        .forEach(
            each ->
                locks.shared(
                    LockNames.object(EntityKind.SECRET, String.valueOf(each.secretId())),
                    LockNames.USED));
    configs(spec)
        .forEach(
            each ->
                locks.shared(
                    LockNames.object(EntityKind.CONFIG, String.valueOf(each.configId())),
                    LockNames.USED));
  }

  /** Refuses references whose name and id do not belong to an existing secret or config. */
  static Optional<Rejection> checkExist(SwarmView view, ServiceSpec spec) {
    return checkExist(
            view,
            EntityKind.SECRET,
            secrets(spec),
            SecretReference::secretName,
            SecretReference::secretId)
        .or(
            () ->
                checkExist(
                    view,
                    EntityKind.CONFIG,
                    configs(spec),
                    ConfigReference::configName,
                    ConfigReference::configId));
  }

  private static <R> Optional<Rejection> checkExist(
      SwarmView view,
      EntityKind kind,
      List<R> references,
      Function<R, @Nullable String> name,
      Function<R, @Nullable String> id) {
    List<String> missing =
        references.stream()
            .filter(
                each ->
                    view.shared()
                        .named(kind, String.valueOf(name.apply(each)))
                        .filter(existingId -> existingId.equals(id.apply(each)))
                        .isEmpty())
            .map(each -> String.valueOf(name.apply(each)))
            .toList();
    return missing.isEmpty()
        ? Optional.empty()
        : Optional.of(new ReferencesNotFound(kind, missing));
  }

  static List<SecretReference> secrets(ServiceSpec spec) {
    ContainerSpec container = container(spec);
    List<SecretReference> secrets = container == null ? null : container.secrets();
    return secrets == null ? List.of() : secrets;
  }

  static List<ConfigReference> configs(ServiceSpec spec) {
    ContainerSpec container = container(spec);
    List<ConfigReference> configs = container == null ? null : container.configs();
    return configs == null ? List.of() : configs;
  }

  private static @Nullable ContainerSpec container(ServiceSpec spec) {
    TaskSpec task = spec.taskTemplate();
    return task == null ? null : task.containerSpec();
  }
}
