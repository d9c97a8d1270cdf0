package io.skep.orchestrator.deploy.draft;

import static java.util.Objects.requireNonNull;

import io.skep.audit.undo.ServiceUndo;
import io.skep.entity.deployment.DeploymentSpec;
import io.skep.entity.deployment.ServiceStep;
import io.skep.entity.deployment.ServiceStep.Action;
import io.skep.entity.deployment.ServiceStep.Version;
import io.skep.entity.deployment.StackChanges;
import io.skep.entity.deployment.StackChanges.SharedObject;
import io.skep.entity.service.Service;
import io.skep.model.ServiceId;
import io.skep.model.spec.AnonymousVolumes;
import io.skep.model.spec.PayloadSpec;
import io.skep.model.spec.Schedule;
import io.skep.model.spec.ServiceSpec;
import io.skep.orchestrator.deploy.ExitedServices;
import io.skep.orchestrator.deploy.Reversal;
import io.skep.orchestrator.deploy.SharedObjectSteps;
import io.skep.orchestrator.deploy.VolumeSteps;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Plans the deployment that undoes a finished one. Unrelated later changes are kept; a later change
 * to the same field is a conflict, which refuses the undo. A "draft" is a deployment that is
 * planned but not started, and a "payload" is a secret or config. A step changes an object {@code
 * from} one version {@code to} another. A rollback re-creates a service with its "successor" ID.
 */
public final class UndoDraft {
  private final SwarmView view;
  private final Supplier<String> ids;
  private final ReferenceRepair references;
  private final List<String> warnings = new ArrayList<>();
  private final List<String> problems = new ArrayList<>();

  private UndoDraft(SwarmView view, StackDraft.Context context) {
    this.view = view;
    this.ids = context.ids();
    this.references = new ReferenceRepair(view, context.history(), ids);
  }

  /** Plans the inverse of the applied changes against the current swarm state. */
  public static Draft of(
      SwarmView view, DeploymentSpec spec, StackChanges applied, StackDraft.Context context) {
    UndoDraft undo = new UndoDraft(view, context);
    StackChanges reverse = Reversal.of(applied, _ -> true, null); // all applied, none failed
    // Undoing an undo repeats the original deployment, so restore its depends_on conditions, which
    // the inverse has lost.
    Optional<StackChanges> repeated =
        Optional.ofNullable(spec.undoes()).flatMap(context.history()::undoneBy);
    List<ServiceStep> services =
        reverse.services().stream()
            .map(
                step ->
                    repeated
                        .flatMap(changes -> changes.service(step.name()))
                        .map(repeatedStep -> step.withDependencies(repeatedStep.dependencies()))
                        .orElse(step))
            .map(undo::planStep)
            .toList();
    new VolumeChecks(view, services, undo.warnings, undo.problems).check();
    new ClusterMountChecks(view, services, undo.warnings, undo.problems)
        .check(spec.stack(), "an undo creates none, as it would lack the data");
    new VolumeSteps(view, applied)
        .existingNames()
        .forEach(name -> undo.warnings.add("volume " + name + " stays; an undo deletes no data"));
    new SecondWriterCheck(services, undo.warnings, undo.problems).check(view, spec.stack());
    // Re-creates missing networks, and restores the labels of payloads that have not changed since.
    StackChanges changes =
        new StackChanges(
                undo.references.networksToCreate(),
                reverse.payloads().stream()
                    .filter(
                        step ->
                            SharedObjectSteps.findPayload(view, step.object())
                                .filter(stored -> stored.spec().equals(step.from()))
                                .isPresent())
                    .toList(),
                services,
                reverse.removals().stream().filter(undo::shouldRemove).toList())
            .withContainers(reverse.stops(), reverse.starts());
    SwarmView viewWithNetworks =
        new SimulatedCreations(changes.networks(), List.of(), List.of())
            .applyTo(view, context.meta(), undo.problems::add);
    return new Draft(spec, changes, viewWithNetworks, List.of(), undo.warnings, undo.problems);
  }

  /** Whether to remove the object. New secret and config versions stay, so a redo can use them. */
  private boolean shouldRemove(SharedObject object) {
    return !view.isGone(object.persistenceId())
        && !VolumeSteps.isDriverSecret(view, object)
        && SharedObjectSteps.findPayload(view, object)
            .map(stored -> stored.spec().labels())
            .filter(labels -> labels.containsKey(PayloadSpec.VERSION_OF_LABEL))
            .isEmpty();
  }

  /** Plans one step. Finds the service by name, because a pruned and restored one has a new ID. */
  private ServiceStep planStep(ServiceStep step) {
    ServiceId id = view.serviceNamed(step.name()).orElse(step.id());
    Service current = view.service(id).map(Versioned::value).orElse(null);
    Optional<ServiceStep> planned =
        switch (step.action()) {
          case KEEP -> Optional.empty();
          case CREATE -> current == null ? planCreation(step) : Optional.empty();
          case REMOVE -> current == null ? Optional.empty() : planRemoval(step, id, current);
          case UPDATE, REVERT ->
              current == null
                  ? refuse(step, "it was removed since")
                  : planRevert(step, id, current);
        };
    return planned
        .map(this::withRepairedRefs)
        .orElseGet(
            () ->
                new ServiceStep(
                    id, step.name(), Action.KEEP, null, null, step.dependencies(), null));
  }

  private Optional<ServiceStep> planCreation(ServiceStep step) {
    Schedule.of(requireNonNull(step.to()).spec())
        .flatMap(Schedule::warning)
        .ifPresent(warning -> warnings.add(step.name() + ": " + warning));
    return Optional.of(
        new ServiceStep(
            new ServiceId(ids.get()),
            step.name(),
            Action.CREATE,
            null,
            step.to(),
            step.dependencies(),
            null));
  }

  /** Refuses if the spec has changed since, except in the label that retains anonymous volumes. */
  private Optional<ServiceStep> planRemoval(ServiceStep step, ServiceId id, Service current) {
    return ServiceUndo.hasNoUserChange(
            current.spec(),
            AnonymousVolumes.carryOverLabel(requireNonNull(step.from()).spec(), current.spec()))
        ? Optional.of(
            new ServiceStep(
                id,
                step.name(),
                Action.REMOVE,
                StackDraft.currentVersion(view, id),
                null,
                step.dependencies(),
                new ServiceId(ids.get())))
        : refuse(step, "it was changed since; undo that first");
  }

  private Optional<ServiceStep> planRevert(ServiceStep step, ServiceId id, Service current) {
    List<String> conflicts =
        ServiceUndo.of(
                current.spec(),
                requireNonNull(step.to()).spec(),
                requireNonNull(step.from()).spec())
            .conflicts();
    if (!conflicts.isEmpty()) {
      return refuse(
          step, "it has another " + String.join(", ", conflicts) + " since; undo that first");
    }
    Version merged = Reversal.target(step, current);
    Version target =
        new Version(
            merged.spec(),
            merged.registryAuth(),
            merged.revision(),
            ExitedServices.afterRevert(view, step, id)); // if it had exited
    if (target.spec().equals(current.spec())) {
      return Optional.empty();
    }
    // A re-created service of the same name has no revision to revert to.
    Action action = id.equals(step.id()) && target.revision() > 0 ? Action.REVERT : Action.UPDATE;
    return Optional.of(
        new ServiceStep(
            id,
            step.name(),
            action,
            StackDraft.currentVersion(view, id),
            target,
            step.dependencies(),
            null));
  }

  private ServiceStep withRepairedRefs(ServiceStep step) {
    Version to = step.to();
    if (to == null) {
      return step;
    }
    ServiceSpec spec =
        references.repair(
            to.spec(),
            missing ->
                refuse(
                    step,
                    "it needs the %s, which was removed; create it again, or deploy the earlier files"
                        .formatted(missing)));
    return new ServiceStep(
        step.id(),
        step.name(),
        step.action(),
        step.from(),
        to.withSpec(spec),
        step.dependencies(),
        step.successor());
  }

  private Optional<ServiceStep> refuse(ServiceStep step, String message) {
    problems.add(step.name() + ": " + message);
    return Optional.empty();
  }
}
