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
  private static final Set<String> CONDITIONS = ApiString.all(RestartCondition.values());
  private static final Set<String> FAILURE_ACTIONS = ApiString.all(FailureAction.values());
  private static final Set<String> ORDERS = ApiString.all(UpdateOrder.values());
  private static final Set<String> RESOLUTIONS = ApiString.all(ResolutionMode.values());
  private static final Set<String> MOUNTS =
      Set.of("", "bind", "volume", "tmpfs", "npipe", "cluster", "image");
  private static final Set<String> PROPAGATIONS =
      Set.of("", "private", "rprivate", "shared", "rshared", "slave", "rslave");

  private ServiceConversion() {}

  static Optional<SpecFault> check(ServiceSpec spec) {
    TaskSpec task = spec.taskTemplate();
    return SpecFaults.first(
        () -> runtime(task),
        () -> task == null ? Optional.empty() : container(task.containerSpec()),
        () -> task == null ? Optional.empty() : swap(task.resources()),
        () -> task == null ? Optional.empty() : restart(task.restartPolicy()),
        () -> update(spec.updateConfig()),
        () -> update(spec.rollbackConfig()),
        () -> endpoint(spec.endpointSpec()),
        () -> modes(spec.mode()));
  }

  private static Optional<SpecFault> runtime(@Nullable TaskSpec task) {
    String runtime = task == null ? "" : text(task.runtime());
    return switch (runtime) {
      case "", "container" ->
          SpecFaults.unreadableIf(task == null || task.containerSpec() == null, MISMATCHED);
      case "plugin" ->
          Optional.of(
              task == null || task.pluginSpec() == null
                  ? SpecFault.unreadable(MISMATCHED)
                  : new SpecFault(
                      false,
                      io.skep.model.Rejection.Code.UNIMPLEMENTED,
                      "services of engine plugins are not supported by Skep"));
      default -> Optional.of(SpecFault.unreadable("unsupported runtime"));
    };
  }

  private static Optional<SpecFault> swap(@Nullable ResourceRequirements resources) {
    ResourceLimits limits = resources == null ? null : resources.limits();
    return SpecFaults.unreadableIf(
        resources != null
            && resources.swapBytes() != null
            && (limits == null || limits.memoryBytes() == 0),
        "memory swap provided, but no memory-limit was set");
  }

  private static Optional<SpecFault> container(@Nullable ContainerSpec container) {
    return container == null
        ? Optional.empty()
        : SpecFaults.first(
            () -> credentials(container.privileges()),
            () -> configs(container.configs()),
            () -> mounts(container.mounts()));
  }

  private static Optional<SpecFault> credentials(@Nullable Privileges privileges) {
    CredentialSpec spec = privileges == null ? null : privileges.credentialSpec();
    if (spec == null) {
      return Optional.empty();
    }
    List<String> from = new ArrayList<>();
    given("config", spec.config(), from);
    given("file", spec.file(), from);
    given("registry", spec.registry(), from);
    return switch (from.size()) {
      case 0 ->
          invalidCredentials(
              "must either provide \"file\", \"registry\", or \"config\" for credential spec");
      case 1 -> Optional.empty();
      case 2 ->
          invalidCredentials(
              "cannot specify both " + String.join(" and ", from) + " credential specs");
      default ->
          invalidCredentials(
              "cannot specify both \"config\", \"file\", and \"registry\" credential specs");
    };
  }

  private static void given(String kind, @Nullable String value, List<String> from) {
    if (!SpecFaults.isEmpty(value)) {
      from.add(SpecFaults.quoted(kind));
    }
  }

  private static Optional<SpecFault> invalidCredentials(String why) {
    return Optional.of(SpecFault.unreadable("invalid CredentialSpec: " + why));
  }

  private static Optional<SpecFault> configs(@Nullable List<ConfigReference> configs) {
    for (ConfigReference each : configs == null ? List.<ConfigReference>of() : configs) {
      if (each.file() == null && each.runtime() == null) {
        return Optional.of(
            SpecFault.unreadable("invalid Config: either File or Runtime should be set"));
      }
      if (each.file() != null && each.runtime() != null) {
        return Optional.of(
            SpecFault.unreadable("invalid Config: cannot specify both File and Runtime"));
      }
    }
    return Optional.empty();
  }

  private static Optional<SpecFault> mounts(@Nullable List<Mount> mounts) {
    for (Mount mount : mounts == null ? List.<Mount>of() : mounts) {
      String type = text(mount.type());
      if (!MOUNTS.contains(type.toLowerCase(Locale.ROOT))) {
        return Optional.of(
            SpecFault.unreadable("invalid MountType: " + SpecFaults.quoted(mount.type())));
      }
      String propagation =
          mount.bindOptions() == null ? "" : text(mount.bindOptions().propagation());
      if (!PROPAGATIONS.contains(propagation.toLowerCase(Locale.ROOT))) {
        return Optional.of(
            SpecFault.unreadable("invalid MountPropagation: " + SpecFaults.quoted(propagation)));
      }
    }
    return Optional.empty();
  }

  private static Optional<SpecFault> restart(@Nullable RestartPolicy policy) {
    String condition = policy == null ? "" : text(policy.condition());
    return SpecFaults.unreadableIf(
        isOther(condition, CONDITIONS),
        "invalid RestartCondition: " + SpecFaults.quoted(condition));
  }

  private static Optional<SpecFault> update(@Nullable UpdateConfig update) {
    String action = update == null ? "" : text(update.failureAction());
    String order = update == null ? "" : text(update.order());
    return SpecFaults.first(
        () ->
            SpecFaults.unreadableIf(
                isOther(action, FAILURE_ACTIONS), "unrecognized update failure action " + action),
        () ->
            SpecFaults.unreadableIf(isOther(order, ORDERS), "unrecognized update order " + order));
  }

  private static Optional<SpecFault> endpoint(@Nullable EndpointSpec endpoint) {
    String mode = endpoint == null ? "" : text(endpoint.mode());
    return SpecFaults.unreadableIf(
        isOther(mode, RESOLUTIONS), "invalid resolution mode: " + SpecFaults.quoted(mode));
  }

  private static Optional<SpecFault> modes(@Nullable ServiceMode mode) {
    if (mode == null) {
      return Optional.empty();
    }
    int given =
        one(mode.replicated())
            + one(mode.global())
            + one(mode.replicatedJob())
            + one(mode.globalJob());
    return SpecFaults.unreadableIf(given > 1, "must specify only one service mode");
  }

  private static int one(@Nullable Object mode) {
    return mode == null ? 0 : 1;
  }

  /** Whether the text is not a known value. An empty text means the default and is accepted. */
  private static boolean isOther(String text, Set<String> known) {
    return !text.isEmpty() && !known.contains(text);
  }

  private static String text(@Nullable String given) {
    return given == null ? "" : given;
  }
}
