package io.skep.orchestrator.deploy;

import io.skep.command.admission.LimitRules;
import io.skep.entity.deployment.DeploymentCommand;
import io.skep.entity.deployment.DeploymentCommand.FailDeployment;
import io.skep.entity.deployment.DeploymentCommand.FinishStep;
import io.skep.entity.deployment.DeploymentCommand.StartDeployment;
import io.skep.entity.deployment.DeploymentEvent.DeploymentStarted;
import io.skep.entity.deployment.DeploymentEvent.StepFinished;
import io.skep.entity.deployment.ServiceStep;
import io.skep.entity.service.AutomatedSpecs;
import io.skep.entity.service.Service;
import io.skep.entity.service.ServiceCommand.RemoveService;
import io.skep.entity.task.Task;
import io.skep.entity.task.TaskEvent;
import io.skep.model.DeploymentId;
import io.skep.model.EntityKind;
import io.skep.model.LeftData;
import io.skep.model.Meta;
import io.skep.model.NodeId;
import io.skep.model.OneOffNames;
import io.skep.model.Rejection;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.display.PlainText;
import io.skep.model.spec.DataPolicy;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.StoppedLabel;
import io.skep.model.spec.container.LogDriver;
import io.skep.model.spec.container.VolumeOptions;
import io.skep.orchestrator.DeploymentAction;
import io.skep.orchestrator.DryRunSwarm;
import io.skep.orchestrator.Forecast;
import io.skep.orchestrator.ForecastBudget;
import io.skep.orchestrator.Plan;
import io.skep.orchestrator.PlannedCommand;
import io.skep.state.LocalData;
import io.skep.state.SwarmView;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Simulates a whole stack deployment, to find out in advance what the swarm would refuse. Runs the
 * planner on a copy of the view (the swarm's state), and a {@link Forecast} per changed service.
 */
public final class DeploymentForecast {
  private static final DeploymentId SIMULATION_ID = new DeploymentId("trial");

  private final DeploymentStarted started;
  private final Meta requestMeta;
  private final ForecastBudget budget;
  private final Map<String, List<Forecast.Action>> taskActions = new HashMap<>();
  private final Map<String, List<Task>> unplaced = new TreeMap<>();
  private final List<String> refusals = new ArrayList<>();
  private SwarmView view;
  private Instant now;
  private long taskCount;

  /**
   * The result of the simulation. By service name, it has the task starts and stops and the tasks
   * that would find no node. The deployment must not start if there are any refusals.
   */
  public record Outcome(
      Map<String, List<Forecast.Action>> taskActions,
      Map<String, List<Task>> unplaced,
      List<String> refusals,
      boolean ranToEnd) {}

  private DeploymentForecast(
      SwarmView view, DeploymentStarted started, Meta requestMeta, ForecastBudget budget) {
    this.view = view;
    this.started = started;
    this.requestMeta = requestMeta;
    this.budget = budget;
    this.now = requestMeta.time();
  }

  public static Outcome of(
      SwarmView view, DeploymentStarted started, Meta requestMeta, ForecastBudget budget) {
    DeploymentForecast forecast = new DeploymentForecast(view, started, requestMeta, budget);
    boolean complete = forecast.begin() && forecast.run();
    if (!started.spec().allowPending()) {
      forecast.unplaced.forEach(
          (service, waiting) ->
              forecast.refusals.add(
                  "%s: %d of its tasks would find no node: %s%s; --allow-pending deploys without them%s"
                      .formatted(
                          service,
                          waiting.size(),
                          waiting.getFirst().status().err(),
                          missingDrivers(waiting.getFirst())
                              + remedy(waiting.getFirst().status().err()),
                          new LocalData(view)
                              .awaitedDataNode(waiting.getFirst())
                              .map(
                                  dataHome ->
                                      forecast.keepDataAdvice(
                                              waiting.getFirst().slotName(),
                                              new LocalData(view).currentNode(dataHome))
                                          + "; if the data are lost, follow it with: skep data start-empty "
                                          + waiting.getFirst().slotName())
                              .orElse(""))));
    }
    started.changes().services().forEach(forecast::requireData);
    return new Outcome(forecast.taskActions, forecast.unplaced, forecast.refusals, complete);
  }

  /** Refuses a start or restart if a slot would lose its data, unless its data policy allows it. */
  private void requireData(ServiceStep step) {
    if ((step.startsService() || started.spec().operation() != null) // stop, start or restart
        && step.specs().noneMatch(spec -> view.dataPolicy(spec) instanceof DataPolicy.MoveFreely)) {
      taskActions.getOrDefault(step.name(), List.of()).stream()
          .filter(action -> !action.volumesLeftBehind().isEmpty())
          .forEach(action -> refusals.add(missingDataRefusal(step, action)));
    }
  }

  private String missingDataRefusal(ServiceStep step, Forecast.Action action) {
    String slot = step.name() + "." + action.slot();
    return "%s: it %s%s%s"
        .formatted(
            slot,
            LeftData.describe(action.volumesLeftBehind()),
            keepDataAdvice(slot, action.volumesLeftBehind().getFirst().node()),
            step.startsService()
                ? "; to start it anyway, after the waiting time that it may have for its data, run 'docker service update -d --label-rm %s %s'"
                    .formatted(StoppedLabel.LABEL, step.name())
                : "");
  }

  private String keepDataAdvice(String slot, NodeId dataNode) {
    return "; make that node available"
        + (view.node(dataNode).filter(node -> node.value().isReady()).isPresent()
            ? ", or run 'skep data move " + slot + "'"
            : "");
  }

  /** Names the volumes and drivers behind Swarm's "missing plugin" error, which names neither. */
  private static String missingDrivers(Task task) {
    return ExclusiveResources.mounts(task.spec())
        .filter(_ -> String.valueOf(task.status().err()).contains("missing plugin"))
        .flatMap(
            mount ->
                Optional.ofNullable(mount.volumeOptions())
                    .map(VolumeOptions::driverConfig)
                    .map(LogDriver::name) // the type also describes volume drivers
                    .filter(driver -> !driver.matches("|local"))
                    .map(
                        driver ->
                            "; the volume %s needs the driver %s"
                                .formatted(mount.source(), PlainText.quoted(driver)))
                    .stream())
        .collect(Collectors.joining());
  }

  /** Returns advice on what to change in the files for a Swarm error; empty if there is none. */
  private static String remedy(@Nullable String refusal) {
    String message = String.valueOf(refusal);
    if (message.contains("insufficient resources")) {
      return "; lower or remove its reservations";
    }
    return message.matches("(?s).*port .*already in use.*") ? "; publish another port" : "";
  }

  private boolean begin() {
    // Drop the tasks of removed services and stopping tasks, which will soon free their resources.
    view.tasksByService().keySet().stream()
        .filter(id -> view.service(OneOffNames.realServiceId(id)).isEmpty())
        .toList()
        .forEach(id -> dropTasks(view.tasksOf(id), new ArrayList<>(), requestMeta));
    dropLingeringTasks(requestMeta);
    Map<ServiceId, ServiceSpec> specs = new LinkedHashMap<>();
    for (ServiceStep step : started.changes().services()) {
      Optional.ofNullable(step.to())
          .ifPresent(to -> specs.put(step.id(), AutomatedSpecs.clampToAutoscaling(to.spec())));
    }
    LimitRules.checkSwarmTotals(budget.limits(), view, specs)
        .ifPresent(why -> refusals.add(why.message()));
    // Allow pending tasks, to find them all. Skip steps for containers, which need real nodes.
    DeploymentStarted lenient =
        new DeploymentStarted(
            started.spec().withPendingAllowed(),
            started.labels(),
            started.changes().withContainers(List.of(), List.of()));
    send(new DeploymentAction.ToDeployment(new StartDeployment(lenient)), requestMeta)
        .ifPresent(why -> refusals.add(why.message()));
    return refusals.isEmpty();
  }

  private boolean run() {
    DeploymentPlanner planner = new DeploymentPlanner(budget.limits());
    while (budget.shouldContinue().getAsBoolean() && simulateUntilStable() && refusals.isEmpty()) {
      Plan plan = planner.plan(view, SIMULATION_ID, now);
      Instant wake = plan.wakeAt();
      if (!plan.commands().isEmpty()) {
        plan.commands().forEach(action -> execute((PlannedCommand.OfDeployment) action));
      } else if (wake == null) {
        return !planner.allKeys(view).contains(SIMULATION_ID); // whether the deployment has ended
      } else {
        now = wake;
      }
    }
    return false;
  }

  private void execute(PlannedCommand.OfDeployment planned) {
    Meta meta = new Meta(now, requestMeta.principal(), planned.recordedCause());
    switch (planned.command()) {
      case DeploymentAction.ToDeployment(DeploymentCommand command) ->
          recordProgress(command, meta);
      case DeploymentAction action ->
          send(action, planned.meta(meta))
              .flatMap(why -> action.onRejection(why, false)) // false: not a rollback
              .ifPresent(command -> recordProgress(command, meta));
    }
    if (planned.command() instanceof DeploymentAction.ToService to
        && to.command() instanceof RemoveService) {
      dropTasks(view.tasksOf(to.id()), actionsOf(to.name()), meta);
    }
    if (planned.command() instanceof DeploymentAction.ToService) {
      dropLingeringTasks(meta);
    }
  }

  private void recordProgress(DeploymentCommand command, Meta meta) {
    if (command instanceof FailDeployment fail) {
      refusals.add(fail.failure().reason() + remedy(fail.failure().reason()));
      return;
    }
    if (command instanceof FinishStep(StepFinished step)) {
      List<Task> waiting =
          view.serviceNamed(step.object()).stream()
              .flatMap(this::tasksOf)
              .filter(Task::failedToSchedule)
              .toList();
      if (!waiting.isEmpty()) {
        unplaced.put(step.object(), waiting);
      }
    }
    var _ = send(new DeploymentAction.ToDeployment(command), meta);
  }

  private Optional<Rejection> send(DeploymentAction action, Meta meta) {
    ActionSimulator.Result result = ActionSimulator.simulate(view, SIMULATION_ID, action, meta);
    view = result.view();
    return Optional.ofNullable(result.rejection());
  }

  private Stream<Task> tasksOf(ServiceId id) {
    return view.tasksOf(id).stream().sorted().map(task -> view.task(task).orElseThrow().value());
  }

  /** Drops stopping or one-off tasks that write to storage which their service no longer mounts. */
  private void dropLingeringTasks(Meta meta) {
    List<TaskId> ending =
        new LingeringWriters(view, started.changes())
            .all()
            .filter(
                id -> {
                  Task task = view.task(id).orElseThrow().value();
                  return !task.isRunnable() || OneOffNames.isOneOff(task.serviceId());
                })
            .toList();
    dropTasks(ending, new ArrayList<>(), meta);
  }

  private void dropTasks(Collection<TaskId> dropped, List<Forecast.Action> stops, Meta meta) {
    DryRunSwarm swarm = new DryRunSwarm(view, (before, after, event) -> {});
    for (TaskId id : new TreeSet<>(dropped)) {
      Task task = view.task(id).orElseThrow().value();
      if (task.isRunnable()) {
        stops.add(
            new Forecast.Action(
                Forecast.Action.Kind.STOP,
                id,
                task.slot(),
                task.nodeId(),
                Duration.ZERO,
                List.of(),
                false));
      }
      swarm.append(EntityKind.TASK.persistenceId(id.value()), new TaskEvent.TaskRemoved(), meta);
    }
    view = swarm.view();
  }

  private List<Forecast.Action> actionsOf(String service) {
    return taskActions.computeIfAbsent(service, _ -> new ArrayList<>());
  }

  /**
   * Simulates the services that the deployment waits for until no task starts or stops any more;
   * returns false if that takes too long. Loops because one service may free capacity for another.
   */
  private boolean simulateUntilStable() {
    view = new VolumeSteps(view, started.changes()).assumeCreated(requestMeta);
    Rollout rollout = Rollout.of(view, SIMULATION_ID, now, budget.limits());
    List<ServiceStep> watched =
        rollout.changes().services().stream()
            .filter(
                step ->
                    !rollout.isFinished(step.name())
                        && rollout.isChangedOrAwaited(step)
                        && rollout.service(step).isPresent()
                        && rollout.command(step).isEmpty()) // its command has been applied
            .toList();
    for (boolean hasChanged = true; hasChanged; ) {
      hasChanged = false;
      for (ServiceStep step : watched) {
        Forecast.Outcome outcome =
            Forecast.ofRollout(
                view,
                step.id(),
                now,
                () -> new TaskId("trial%010d".formatted(++taskCount)),
                budget);
        actionsOf(step.name()).addAll(outcome.actions());
        hasChanged |= !outcome.actions().isEmpty();
        view = outcome.finalView();
        now = now.plus(outcome.duration());
        if (!outcome.converged()) {
          return false;
        }
      }
    }
    watched.forEach(this::requireCanariesPlaced);
    return true;
  }

  /** Refuses a canary without a node, even with --allow-pending: it would never be promoted. */
  private void requireCanariesPlaced(ServiceStep step) {
    Service service = view.service(step.id()).orElseThrow().value();
    tasksOf(step.id())
        .filter(task -> service.isCanary(task.revision()) && task.failedToSchedule())
        .findFirst()
        .ifPresent(
            task ->
                refusals.add(
                    step.name()
                        + ": a canary would find no node beside the old tasks: "
                        + task.status().err()));
  }
}
