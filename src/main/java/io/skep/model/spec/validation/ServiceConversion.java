package io.skep.model.spec.validation;

import io.skep.model.json.ApiString;
import io.skep.model.spec.EndpointSpec;
import io.skep.model.spec.FailureAction;
import io.skep.model.spec.ResolutionMode;
import io.skep.model.spec.ResourceLimits;
import io.skep.model.spec.ResourceRequirements;
import io.skep.model.spec.RestartCondition;
import io.skep.model.spec.RestartPolicy;
import io.skep.model.spec.ServiceMode;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskSpec;
import io.skep.model.spec.UpdateConfig;
import io.skep.model.spec.UpdateOrder;
import io.skep.model.spec.container.ConfigReference;
import io.skep.model.spec.container.ContainerSpec;
import io.skep.model.spec.container.CredentialSpec;
import io.skep.model.spec.container.Mount;
import io.skep.model.spec.container.Privileges;
import io.skep.model.spec.fault.SpecFault;
import io.skep.model.spec.fault.SpecFaults;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds the errors in a service spec that the Docker engine reports while it converts the spec to
 * SwarmKit's format, before it sends the spec to a manager.
 */
final class ServiceConversion {
  private static final String MISMATCHED = "mismatched Runtime and *Spec fields";
  private static final Set<String> RESTART_CONDITIONS = ApiString.all(RestartCondition.values());
  private static final Set<String> FAILURE_ACTIONS = ApiString.all(FailureAction.values());
  private static final Set<String> ORDERS = ApiString.all(UpdateOrder.values());
  private static final Set<String> ENDPOINT_MODES = ApiString.all(ResolutionMode.values());
  private static final Set<String> MOUNT_TYPES =
      Set.of("", "bind", "volume", "tmpfs", "npipe", "cluster", "image");
  private static final Set<String> PROPAGATIONS =
      Set.of("", "private", "rprivate", "shared", "rshared", "slave", "rslave");

  private ServiceConversion() {}

  static Optional<SpecFault> check(ServiceSpec spec) {
    TaskSpec task = spec.taskTemplate();
    return SpecFaults.first(
        () -> checkRuntime(task),
        () -> task == null ? Optional.empty() : checkContainer(task.containerSpec()),
        () -> task == null ? Optional.empty() : checkSwap(task.resources()),
        () -> task == null ? Optional.empty() : checkRestartPolicy(task.restartPolicy()),
        () -> checkUpdateConfig(spec.updateConfig()),
        () -> checkUpdateConfig(spec.rollbackConfig()),
        () -> checkEndpoint(spec.endpointSpec()),
        () -> checkSingleMode(spec.mode()));
  }

  private static Optional<SpecFault> checkRuntime(@Nullable TaskSpec task) {
    String runtime = task == null ? "" : orEmpty(task.runtime());
    return switch (runtime) {
      case "", "container" ->
          SpecFaults.malformedIf(task == null || task.containerSpec() == null, MISMATCHED);
      case "plugin" ->
          Optional.of(
              task == null || task.pluginSpec() == null
                  ? SpecFault.malformed(MISMATCHED)
                  : SpecFault.ofDockerEngine(
                      io.skep.model.Rejection.Code.UNIMPLEMENTED,
                      "services of engine plugins are not supported by Skep"));
      default -> Optional.of(SpecFault.malformed("unsupported runtime"));
    };
  }

  private static Optional<SpecFault> checkSwap(@Nullable ResourceRequirements resources) {
    ResourceLimits limits = resources == null ? null : resources.limits();
    return SpecFaults.malformedIf(
        resources != null
            && resources.swapBytes() != null
            && (limits == null || limits.memoryBytes() == 0),
        "memory swap provided, but no memory-limit was set");
  }

  private static Optional<SpecFault> checkContainer(@Nullable ContainerSpec container) {
    return container == null
        ? Optional.empty()
        : SpecFaults.first(
            () -> checkCredentialSpec(container.privileges()),
            () -> checkConfigs(container.configs()),
            () -> checkMounts(container.mounts()));
  }

  private static Optional<SpecFault> checkCredentialSpec(@Nullable Privileges privileges) {
    CredentialSpec spec = privileges == null ? null : privileges.credentialSpec();
    if (spec == null) {
      return Optional.empty();
    }
    List<String> sources = new ArrayList<>();
    addIfSet("config", spec.config(), sources);
    addIfSet("file", spec.file(), sources);
    addIfSet("registry", spec.registry(), sources);
    return switch (sources.size()) {
      case 0 ->
          invalidCredentials(
              "must either provide \"file\", \"registry\", or \"config\" for credential spec");
      case 1 -> Optional.empty();
      case 2 ->
          invalidCredentials(
              "cannot specify both " + String.join(" and ", sources) + " credential specs");
      default ->
          invalidCredentials(
              "cannot specify both \"config\", \"file\", and \"registry\" credential specs");
    };
  }

  private static void addIfSet(String kind, @Nullable String value, List<String> sources) {
    if (!SpecFaults.isEmpty(value)) {
      sources.add(SpecFaults.quoted(kind));
    }
  }

  private static Optional<SpecFault> invalidCredentials(String reason) {
    return Optional.of(SpecFault.malformed("invalid CredentialSpec: " + reason));
  }

  private static Optional<SpecFault> checkConfigs(@Nullable List<ConfigReference> configs) {
    for (ConfigReference each : configs == null ? List.<ConfigReference>of() : configs) {
      if (each.file() == null && each.runtime() == null) {
        return Optional.of(
            SpecFault.malformed("invalid Config: either File or Runtime should be set"));
      }
      if (each.file() != null && each.runtime() != null) {
        return Optional.of(
            SpecFault.malformed("invalid Config: cannot specify both File and Runtime"));
      }
    }
    return Optional.empty();
  }

  private static Optional<SpecFault> checkMounts(@Nullable List<Mount> mounts) {
    for (Mount mount : mounts == null ? List.<Mount>of() : mounts) {
      String type = orEmpty(mount.type());
      if (!MOUNT_TYPES.contains(type.toLowerCase(Locale.ROOT))) {
        return Optional.of(
            SpecFault.malformed("invalid MountType: " + SpecFaults.quoted(mount.type())));
      }
      String propagation =
          mount.bindOptions() == null ? "" : orEmpty(mount.bindOptions().propagation());
      if (!PROPAGATIONS.contains(propagation.toLowerCase(Locale.ROOT))) {
        return Optional.of(
            SpecFault.malformed("invalid MountPropagation: " + SpecFaults.quoted(propagation)));
      }
    }
    return Optional.empty();
  }

  private static Optional<SpecFault> checkRestartPolicy(@Nullable RestartPolicy policy) {
    String condition = policy == null ? "" : orEmpty(policy.condition());
    return SpecFaults.malformedIf(
        isUnknown(condition, RESTART_CONDITIONS),
        "invalid RestartCondition: " + SpecFaults.quoted(condition));
  }

  private static Optional<SpecFault> checkUpdateConfig(@Nullable UpdateConfig update) {
    String action = update == null ? "" : orEmpty(update.failureAction());
    String order = update == null ? "" : orEmpty(update.order());
    return SpecFaults.first(
        () ->
            SpecFaults.malformedIf(
                isUnknown(action, FAILURE_ACTIONS), "unrecognized update failure action " + action),
        () ->
            SpecFaults.malformedIf(isUnknown(order, ORDERS), "unrecognized update order " + order));
  }

  private static Optional<SpecFault> checkEndpoint(@Nullable EndpointSpec endpoint) {
    String mode = endpoint == null ? "" : orEmpty(endpoint.mode());
    return SpecFaults.malformedIf(
        isUnknown(mode, ENDPOINT_MODES), "invalid resolution mode: " + SpecFaults.quoted(mode));
  }

  private static Optional<SpecFault> checkSingleMode(@Nullable ServiceMode mode) {
    if (mode == null) {
      return Optional.empty();
    }
    int modeCount =
        oneIfSet(mode.replicated())
            + oneIfSet(mode.global())
            + oneIfSet(mode.replicatedJob())
            + oneIfSet(mode.globalJob());
    return SpecFaults.malformedIf(modeCount > 1, "must specify only one service mode");
  }

  private static int oneIfSet(@Nullable Object mode) {
    return mode == null ? 0 : 1;
  }

  /** An empty text means the default, and is accepted. */
  private static boolean isUnknown(String text, Set<String> known) {
    return !text.isEmpty() && !known.contains(text);
  }

  private static String orEmpty(@Nullable String given) {
    return given == null ? "" : given;
  }
}
