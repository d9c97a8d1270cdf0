package io.skep.orchestrator.deploy.draft;

import static java.util.Objects.requireNonNull;

import io.skep.entity.deployment.DeploymentSpec;
import io.skep.entity.deployment.Operation;
import io.skep.entity.deployment.ServiceStep;
import io.skep.entity.deployment.ServiceStep.Action;
import io.skep.entity.deployment.ServiceStep.Version;
import io.skep.entity.deployment.StackChanges;
import io.skep.entity.service.AutomatedSpecs;
import io.skep.entity.service.Service;
import io.skep.entity.task.Task;
import io.skep.model.ServiceId;
import io.skep.model.limit.Limits;
import io.skep.model.spec.RestartLabel;
import io.skep.model.spec.Schedule;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.StoppedLabel;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.UpdateStatus;
import io.skep.model.stack.Dependency;
import io.skep.orchestrator.JobRuns;
import io.skep.orchestrator.UnstoppedTasks;
import io.skep.state.SlotHistory;
import io.skep.state.SwarmView;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/** Computes the deployment that stops, starts or restarts the services of a stack. Single-use. */
public final class OperationDraft {
  private final SwarmView view;
  private final Predicate<ServiceId> isJobRunning;
  private final Operation operation;
  private final Map<String, ServiceId> members;
  private final Set<String> named; // by the user
  private final StackOrder order; // the depends_on of the stack's last deployment
  private final Set<String> selected = new TreeSet<>();
  private final Map<String, ServiceStep> steps = new LinkedHashMap<>();
  private final List<String> warnings = new ArrayList<>();
  private final List<String> problems = new ArrayList<>(); // these block the deployment

  private OperationDraft(
      SwarmView view,
      DeploymentSpec spec,
      Collection<String> named,
      StackOrder order,
      Predicate<ServiceId> isJobRunning) {
    this.isJobRunning = isJobRunning;
    this.view = view;
    this.operation = requireNonNull(spec.operation());
    this.members = members(view, spec.stack());
    this.named = Set.copyOf(named);
    this.order = order;
  }

  /** Returns the stack's services by name. A service without a stack counts as its own stack. */
  public static Map<String, ServiceId> members(SwarmView view, String stack) {
    Map<String, ServiceId> members = new TreeMap<>();
    view.services()
        .forEach(
            (id, entry) -> {
              Service service = entry.value();
              if (service
                  .spec()
                  .label(ServiceSpec.STACK_LABEL)
                  .orElse(service.name())
                  .equals(stack)) {
                members.put(service.name(), id);
              }
            });
    return members;
  }

  /** Drafts the operation for the {@code named} services, or for the whole stack if none are. */
  public static Draft of(
      SwarmView view,
      DeploymentSpec spec,
      Collection<String> named,
      PlanningHistory history,
      Instant now,
      Limits limits) {
    Optional<StackOrder> order = StackOrder.of(view, spec.stack(), history);
    OperationDraft draft =
        new OperationDraft(
            view,
            spec,
            named,
            order.orElse(StackOrder.NONE),
            id -> JobRuns.isInProgress(view, id, now, limits));
    draft.selectServices();
    draft.selected.forEach(draft::addStep);
    List<ServiceStep> services = List.copyOf(draft.steps.values());
    if (order.isEmpty() && services.stream().filter(ServiceStep::changesService).count() > 1) {
      draft.warnings.add(
          "the history has no 'skep deploy' of this stack, so its services %s all at once"
              .formatted(draft.operation.apiName()));
    }
    return new Draft(
        spec,
        new StackChanges(List.of(), List.of(), services, List.of()),
        view,
        List.of(),
        draft.warnings,
        draft.problems);
  }

  /**
   * Selects the services. As in Compose, starting one also starts its stopped dependencies, and
   * restarting one also restarts those that depend on it with {@code restart: true}.
   */
  private void selectServices() {
    selected.addAll(named.isEmpty() ? wholeStack() : named);
    for (boolean hasGrown = operation != Operation.STOP; hasGrown; ) {
      hasGrown =
          selected.addAll(
              members.keySet().stream()
                  .filter(name -> !selected.contains(name))
                  .filter(
                      name -> service(name).isStopped() ? isDependedOn(name) : restartsToo(name))
                  .toList());
    }
  }

  /** Returns the stack's services, without a standalone service that has the stack's name. */
  private Collection<String> wholeStack() {
    List<String> labelled =
        members.keySet().stream()
            .filter(name -> service(name).spec().label(ServiceSpec.STACK_LABEL).isPresent())
            .toList();
    return labelled.isEmpty() ? members.keySet() : labelled;
  }

  private boolean isDependedOn(String stopped) {
    return selected.stream()
        .anyMatch(name -> !order.dependenciesAmong(stopped::equals, name).isEmpty());
  }

  private boolean restartsToo(String name) {
    return operation == Operation.RESTART
        && order.directDependencies(name).stream()
            .anyMatch(each -> each.restart() && selected.contains(each.service()));
  }

  /** Adds the service's step, after the steps that it waits for. */
  private void addStep(String name) {
    if (steps.containsKey(name)) {
      return;
    }
    List<Dependency> awaited =
        operation == Operation.STOP
            ? dependents(name)
            : order.dependenciesAmong(selected::contains, name);
    awaited.forEach(each -> addStep(each.service()));
    ServiceId id = requireNonNull(members.get(name));
    steps.put(
        name,
        nextSpec(name, id)
            .map(spec -> updateStep(id, spec, awaited))
            .orElseGet(() -> new ServiceStep(id, name, Action.KEEP, null, null, awaited, null)));
  }

  /** Returns the service's dependents, which stop first because they may still write to it. */
  private List<Dependency> dependents(String dependency) {
    return selected.stream()
        .filter(
            dependent ->
                order.dependenciesAmong(selected::contains, dependent).stream()
                    .anyMatch(each -> each.service().equals(dependency)))
        .map(dependent -> new Dependency(dependent, Dependency.Condition.STARTED, false))
        .toList();
  }

  /** Returns the service's new spec; empty if the operation leaves the service alone. */
  private Optional<ServiceSpec> nextSpec(String name, ServiceId id) {
    Service service = service(name);
    ServiceSpec spec = service.spec();
    if (service.isStopped()) {
      // A repeated stop waits again for the tasks that have not stopped.
      return operation == Operation.STOP
          ? UnstoppedTasks.of(view, id).describe().map(_ -> spec)
          : Optional.of(StoppedLabel.removeFrom(spec));
    }
    if (operation == Operation.STOP) {
      return isFinished(id, service) ? Optional.empty() : Optional.of(StoppedLabel.stopped(spec));
    }
    // A job or a run-once service, such as a database migration, reruns only if the user names it.
    boolean mayRun = named.contains(name) || !(spec.runsToCompletion() || isFinished(id, service));
    boolean needsRestart =
        operation == Operation.RESTART
            || (!Schedule.isSetOn(spec) && hasEnded(id))
            || lastTasks(id).stream().anyMatch(task -> task.status().wasStoppedByUser());
    return mayRun && needsRestart ? Optional.of(RestartLabel.restarted(spec)) : Optional.empty();
  }

  /** Whether a run-once service has completed, or an unscheduled job has ended in any way. */
  private boolean isFinished(ServiceId id, Service service) {
    if (service.spec().runsToCompletion()) {
      return !Schedule.isSetOn(service.spec()) && hasEnded(id);
    }
    return service.runsNoTasks()
        ? service.hasUpdateMessage(UpdateStatus.DONE_BEFORE_ROLLBACK) // it had completed before
        : hasEnded(id)
            && lastTasks(id).stream().allMatch(task -> task.state() == TaskState.COMPLETE);
  }

  /** Whether the service has had tasks, and none of them runs or is going to be replaced. */
  private boolean hasEnded(ServiceId id) {
    Service service = view.service(id).orElseThrow().value();
    if (service.spec().runsToCompletion()) {
      return !isJobRunning.test(id);
    }
    List<Task> tasks = lastTasks(id);
    // A "wanted" task is one that should run.
    return service.runsNoTasks() || (!tasks.isEmpty() && tasks.stream().noneMatch(Task::isWanted));
  }

  private List<Task> lastTasks(ServiceId id) {
    return SlotHistory.of(view, id, _ -> true).stream().map(slot -> slot.current().task()).toList();
  }

  private ServiceStep updateStep(ServiceId id, ServiceSpec spec, List<Dependency> awaited) {
    Service service = view.service(id).orElseThrow().value();
    if (service.awaitsPromotion()) {
      problems.add(
          service.name()
              + ": canaries of an update wait; promote them or roll the service back first");
    } else if (!service.hasNoOpenUpdate()) {
      warnings.add(
          service.name() + " has an unfinished update, whose spec all its new tasks will get");
    }
    return new ServiceStep(
        id,
        service.name(),
        Action.UPDATE,
        StackDraft.currentVersion(view, id),
        // Leaves the current replica count to the autoscaler, if the service has one.
        new Version(AutomatedSpecs.withDeclaredReplicas(service, spec), service.registryAuth(), 0),
        awaited,
        null);
  }

  private Service service(String name) {
    return view.service(requireNonNull(members.get(name))).orElseThrow().value();
  }
}
