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
import io.skep.orchestrator.deploy.EndedServices;
import io.skep.orchestrator.deploy.Reversal;
import io.skep.orchestrator.deploy.SharedSteps;
import io.skep.orchestrator.deploy.VolumeSteps;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Plans the deployment that undoes a finished one. Unrelated later changes are kept; a later change
 * to the same field is a conflict, which refuses the undo.
 */
public final class UndoDraft {
  private final SwarmView view;
  private final Supplier<String> ids;
  private final Successors successors;
  private final List<String> warnings = new ArrayList<>();
  private final List<String> problems = new ArrayList<>();

  private UndoDraft(SwarmView view, StackDraft.Tools tools) {
    this.view = view;
    this.ids = tools.ids();
    this.successors = new Successors(view, tools.past(), ids);
  }

  /** Compares the inverse of the given changes with the swarm. */
  public static Draft of(
      SwarmView view, DeploymentSpec spec, StackChanges made, StackDraft.Tools tools) {
    UndoDraft undo = new UndoDraft(view, tools);
    StackChanges reverse = Reversal.of(made, _ -> true, null);
    // Undoing an undo repeats the original deployment, so restore its depends_on conditions, which
    // the inverse has lost.
    Optional<StackChanges> first =
        Optional.ofNullable(spec.undoes()).flatMap(tools.past()::undoneBy);
    List<ServiceStep> services =
        reverse.services().stream()
            .map(
                step ->
                    first
                        .flatMap(changes -> changes.service(step.name()))
                        .map(then -> step.after(then.dependencies()))
                        .orElse(step))
            .map(undo::step)
            .toList();
    new VolumeChecks(view, services, undo.warnings, undo.problems).check();
    new ClusterMountChecks(view, services, undo.warnings, undo.problems)
        .check(spec.stack(), "an undo creates none, as it would lack the data");
    new VolumeSteps(view, made)
        .existing()
        .forEach(name -> undo.warnings.add("volume " + name + " stays; an undo deletes no data"));
    new SecondWriters(services, undo.warnings, undo.problems).check(view, spec.stack());
    StackChanges changes =
        new StackChanges(
                undo.successors.networks(),
                reverse.payloads().stream()
                    .filter(
                        step ->
                            SharedSteps.payload(view, step.object())
                                .filter(held -> held.spec().equals(step.from()))
                                .isPresent())
                    .toList(),
                services,
                reverse.removals().stream().filter(undo::mustGo).toList())
            .withContainers(reverse.stops(), reverse.starts());
    SwarmView prepared =
        new TrialCreations(changes.networks(), List.of(), List.of())
            .in(view, tools.meta(), undo.problems::add);
    return new Draft(spec, changes, prepared, List.of(), undo.warnings, undo.problems);
  }

  /** Whether to remove the object. New secret and config versions stay, for undoing the undo. */
  private boolean mustGo(SharedObject object) {
    return !view.isGone(object.persistenceId())
        && !VolumeSteps.needs(view, object)
        && SharedSteps.payload(view, object)
            .map(held -> held.spec().labels())
            .filter(labels -> labels.containsKey(PayloadSpec.VERSION_OF))
            .isEmpty();
  }

  /** Plans one step. Finds the service by name, because a pruned and restored one has a new ID. */
  private ServiceStep step(ServiceStep step) {
    ServiceId id = view.serviceNamed(step.name()).orElse(step.id());
    Service present = view.service(id).map(Versioned::value).orElse(null);
    Optional<ServiceStep> due =
        switch (step.action()) {
          case KEEP -> Optional.empty();
          case CREATE -> present == null ? creation(step) : Optional.empty();
          case REMOVE -> present == null ? Optional.empty() : removal(step, id, present);
          case UPDATE, REVERT ->
              present == null
                  ? problem(step, "it was removed since")
                  : reversion(step, id, present);
        };
    return due.map(this::withSuccessors)
        .orElseGet(
            () ->
                new ServiceStep(
                    id, step.name(), Action.KEEP, null, null, step.dependencies(), null));
  }

  private Optional<ServiceStep> creation(ServiceStep step) {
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

  private Optional<ServiceStep> removal(ServiceStep step, ServiceId id, Service present) {
    return ServiceUndo.isUntouched(
            present.spec(),
            AnonymousVolumes.keptIn(requireNonNull(step.from()).spec(), present.spec()))
        ? Optional.of(
            new ServiceStep(
                id,
                step.name(),
                Action.REMOVE,
                StackDraft.version(view, id),
                null,
                step.dependencies(),
                new ServiceId(ids.get())))
        : problem(step, "it was changed since; undo that first");
  }

  private Optional<ServiceStep> reversion(ServiceStep step, ServiceId id, Service present) {
    List<String> conflicts =
        ServiceUndo.of(
                present.spec(),
                requireNonNull(step.to()).spec(),
                requireNonNull(step.from()).spec())
            .conflicts();
    if (!conflicts.isEmpty()) {
      return problem(
          step, "it has another " + String.join(", ", conflicts) + " since; undo that first");
    }
    Version merged = Reversal.target(step, present);
    Version target =
        new Version(
            merged.spec(),
            merged.registryAuth(),
            merged.revision(),
            EndedServices.afterRevert(view, step, id));
    if (target.spec().equals(present.spec())) {
      return Optional.empty();
    }
    // A re-created service of the same name has no revision to revert to.
    Action action = id.equals(step.id()) && target.revision() > 0 ? Action.REVERT : Action.UPDATE;
    return Optional.of(
        new ServiceStep(
            id,
            step.name(),
            action,
            StackDraft.version(view, id),
            target,
            step.dependencies(),
            null));
  }

  private ServiceStep withSuccessors(ServiceStep step) {
    Version to = step.to();
    if (to == null) {
      return step;
    }
    ServiceSpec spec =
        successors.in(
            to.spec(),
            missing ->
                problem(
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

  private Optional<ServiceStep> problem(ServiceStep step, String words) {
    problems.add(step.name() + ": " + words);
    return Optional.empty();
  }
}
