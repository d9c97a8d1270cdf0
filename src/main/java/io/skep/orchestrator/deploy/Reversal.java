package io.skep.orchestrator.deploy;

import static java.util.Objects.requireNonNull;

import io.skep.audit.undo.ServiceUndo;
import io.skep.entity.deployment.ServiceStep;
import io.skep.entity.deployment.ServiceStep.Action;
import io.skep.entity.deployment.ServiceStep.Version;
import io.skep.entity.deployment.StackChanges;
import io.skep.entity.deployment.StackChanges.PayloadStep;
import io.skep.entity.service.Service;
import io.skep.model.ServiceId;
import io.skep.model.spec.AnonymousVolumes;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.container.ImageName;
import io.skep.model.stack.Dependency;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Computes the changes that roll back a deployment. A service reverts before its dependencies. */
public final class Reversal {
  private Reversal() {}

  /** Inverts the applied changes. The failed service reverts at once, as the others may need it. */
  public static StackChanges of(
      StackChanges changes, Predicate<ServiceStep> wasApplied, @Nullable ServiceId failedService) {
    List<ServiceStep> services = new ArrayList<>();
    for (ServiceStep step : changes.services().reversed()) {
      Action action = wasApplied.test(step) ? opposite(step.action()) : Action.KEEP;
      List<Dependency> dependencies =
          step.id().equals(failedService) || action == Action.CREATE
              ? List.of()
              : dependencies(changes, step, action, failedService);
      services.add(
          action == Action.KEEP
              ? new ServiceStep(step.id(), step.name(), action, null, null, dependencies, null)
              : new ServiceStep(
                  // A removed service is re-created under a new ID, its "successor".
                  Objects.requireNonNullElse(step.successor(), step.id()),
                  step.name(),
                  action,
                  step.to(),
                  step.rollbackTarget(),
                  dependencies,
                  null));
    }
    List<PayloadStep> labelSteps = // Restores the labels of secrets and configs.
        changes.payloads().stream()
            .flatMap(
                step ->
                    Stream.ofNullable(step.from())
                        .map(from -> new PayloadStep(step.object(), step.to(), from, null)))
            .toList();
    return new StackChanges(List.of(), labelSteps, services, changes.objectsToCreate())
        .withContainers(changes.starts(), changes.stops());
  }

  private static List<Dependency> dependencies(
      StackChanges changes, ServiceStep step, Action action, @Nullable ServiceId failedService) {
    if (onlyRestarts(step)) {
      return step.dependencies().stream()
          .filter(Dependency::restart)
          .map(each -> new Dependency(each.service(), Dependency.Condition.STARTED, true))
          .toList();
    }
    return Stream.concat(
            dependents(changes, step, failedService),
            changes.services().stream()
                .filter(other -> action == Action.REVERT && isRecreatedFirst(other)))
        .map(other -> new Dependency(other.name(), Dependency.Condition.STARTED, false))
        .distinct()
        .toList();
  }

  /**
   * Returns the services that depend on the step's service: directly, through a service that only
   * restarts, or through the failed one (which does not wait for its own dependents).
   */
  private static Stream<ServiceStep> dependents(
      StackChanges changes, ServiceStep step, @Nullable ServiceId failedService) {
    Set<String> traversed = new HashSet<>(Set.of(step.name()));
    // Collects the step's service, and the services through which a dependency on it passes.
    for (boolean hasGrown = true; hasGrown; ) {
      hasGrown =
          traversed.addAll(
              changes.services().stream()
                  .filter(other -> onlyRestarts(other) || other.id().equals(failedService))
                  .filter(other -> traversed.stream().anyMatch(other::dependsOn))
                  .map(ServiceStep::name)
                  .toList());
    }
    return changes.services().stream()
        .filter(other -> !onlyRestarts(other) && traversed.stream().anyMatch(other::dependsOn));
  }

  /**
   * Whether the step only restarts the service for a dependency ({@code restart: true}). Such a
   * restart must follow the dependency's change in a rollback too.
   */
  private static boolean onlyRestarts(ServiceStep step) {
    return step.from() != null
        && step.to() != null
        && step.dependencies().stream().anyMatch(Dependency::restart)
        && step.specs().map(spec -> spec.withTaskTemplate(null)).distinct().count() == 1
        && step.specs()
                .map(spec -> requireNonNull(spec.taskTemplate()).withForceUpdate(0))
                .distinct()
                .count()
            == 1;
  }

  /**
   * Whether the step removed a service that is re-created before the others revert, because it is
   * unknown which of them needed it. One with ports or storage may have to wait for them instead.
   */
  private static boolean isRecreatedFirst(ServiceStep step) {
    return step.action() == Action.REMOVE
        && step.specs().noneMatch(ExclusiveResources::hasExclusiveResources);
  }

  private static Action opposite(Action action) {
    return switch (action) {
      case CREATE -> Action.REMOVE;
      case REMOVE -> Action.CREATE;
      case UPDATE, REVERT -> Action.REVERT;
      case KEEP -> Action.KEEP;
    };
  }

  /**
   * Returns the version that a reverting step gives the service, with the current label for keeping
   * anonymous volumes, so that no data is lost. Changes made since the deployment are kept too,
   * including renewed credentials, but credentials never go to another registry.
   */
  public static Version target(ServiceStep step, Service current) {
    Version from = requireNonNull(step.from());
    Version to = requireNonNull(step.to());
    ServiceSpec spec =
        AnonymousVolumes.carryOverLabel(
            ServiceUndo.of(current.spec(), to.spec(), from.spec()).spec(), current.spec());
    boolean hasNewAuth =
        !Objects.equals(current.registryAuth(), from.registryAuth())
            && sameRegistry(spec, current.spec());
    return new Version(
        spec,
        hasNewAuth || !sameRegistry(spec, to.spec()) ? current.registryAuth() : to.registryAuth(),
        to.revision());
  }

  private static boolean sameRegistry(ServiceSpec one, ServiceSpec other) {
    return ImageName.shareRegistry(one.image(), other.image());
  }
}
