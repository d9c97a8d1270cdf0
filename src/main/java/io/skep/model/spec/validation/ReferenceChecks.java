package io.skep.model.spec.validation;

import io.skep.model.spec.container.ConfigReference;
import io.skep.model.spec.container.ContainerSpec;
import io.skep.model.spec.container.CredentialSpec;
import io.skep.model.spec.container.FileTarget;
import io.skep.model.spec.container.Privileges;
import io.skep.model.spec.container.SecretReference;
import io.skep.model.spec.fault.SpecFault;
import io.skep.model.spec.fault.SpecFaults;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Checks a container's references to secrets and configs: each must be complete, and no two secrets
 * or two configs may have the same target file. A "runtime" target is read by Docker itself.
 */
final class ReferenceChecks {
  private ReferenceChecks() {}

  static Optional<SpecFault> check(@Nullable ContainerSpec container) {
    if (container == null) {
      return Optional.empty();
    }
    return SpecFaults.first(
        () -> checkSecrets(container.secrets()),
        () -> checkConfigs(container.configs()),
        () -> checkCredentialSpec(container));
  }

  private static Optional<SpecFault> checkCredentialSpec(ContainerSpec container) {
    Privileges privileges = container.privileges();
    CredentialSpec spec = privileges == null ? null : privileges.credentialSpec();
    String config = spec == null ? "" : SpecFaults.orEmpty(spec.config());
    List<ConfigReference> configs = container.configs();
    boolean isReferenced =
        configs != null
            && configs.stream()
                .anyMatch(each -> each.runtime() != null && config.equals(each.configId()));
    return SpecFaults.invalidIf(
        !config.isEmpty() && !isReferenced,
        "CredentialSpec references config '"
            + config
            + "', but that config isn't in config references with RuntimeTarget");
  }

  private static Optional<SpecFault> checkSecrets(@Nullable List<SecretReference> references) {
    Map<String, String> namesByTarget = new HashMap<>();
    for (SecretReference each : references == null ? List.<SecretReference>of() : references) {
      Optional<SpecFault> fault =
          checkReference(
              "secret", each.secretId(), each.secretName(), each.file(), false, namesByTarget);
      if (fault.isPresent()) {
        return fault;
      }
    }
    return Optional.empty();
  }

  private static Optional<SpecFault> checkConfigs(@Nullable List<ConfigReference> references) {
    Map<String, String> namesByTarget = new HashMap<>();
    for (ConfigReference each : references == null ? List.<ConfigReference>of() : references) {
      boolean hasRuntimeTarget = each.runtime() != null;
      Optional<SpecFault> fault =
          checkReference(
              "config",
              each.configId(),
              each.configName(),
              each.file(),
              hasRuntimeTarget,
              namesByTarget);
      if (fault.isPresent()) {
        return fault;
      }
    }
    return Optional.empty();
  }

  private static Optional<SpecFault> checkReference(
      String kind,
      @Nullable String id,
      @Nullable String name,
      @Nullable FileTarget file,
      boolean hasRuntimeTarget,
      Map<String, String> namesByTarget) {
    if (id == null || name == null || id.isEmpty() || name.isEmpty()) {
      return Optional.of(SpecFault.invalid("malformed " + kind + " reference"));
    }
    if (file == null) {
      return SpecFaults.invalidIf(
          !hasRuntimeTarget, "malformed " + kind + " reference, no target provided");
    }
    String target = file.name();
    if (target == null || target.isEmpty()) {
      return Optional.of(
          SpecFault.invalid(
              "malformed file " + kind + " reference, invalid target file name provided"));
    }
    String other = namesByTarget.putIfAbsent(target, name);
    return SpecFaults.invalidIf(
        other != null,
        kind
            + " references '"
            + other
            + "' and '"
            + name
            + "' have a conflicting target: '"
            + target
            + "'");
  }
}
