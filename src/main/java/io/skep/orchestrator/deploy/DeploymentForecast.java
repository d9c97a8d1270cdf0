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
import io.skep.model.OneOff;
import io.skep.model.Rejection;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.display.PlainText;
import io.skep.model.spec.DataPolicy;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.StoppedLabel;
import io.skep.model.spec.container.LogDriver;
import io.skep.model.spec.container.VolumeOptions;
import io.skep.orchestrator.DeploymentOrder;
import io.skep.orchestrator.Effort;
import io.skep.orchestrator.Forecast;
import io.skep.orchestrator.Plan;
import io.skep.orchestrator.PlannedCommand;
import io.skep.orchestrator.TrialSwarm;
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
 * Simulates a whole deployment, to find out in advance what the swarm would refuse. Runs the
 * planner on a copy of the view, with a {@link Forecast} of the tasks of each changed service.
 */
public final class DeploymentForecast {
  private static final DeploymentId TRIAL = new DeploymentId("trial");

  private final DeploymentStarted started;
  private final Meta origin;
  private final Effort effort;
  private final Map<String, List<Forecast.Move>> moves = new HashMap<>();
  private final Map<String, List<Task>> unplaced = new TreeMap<>();
  private final List<String> refusals = new ArrayList<>();
  private SwarmView view;
  private Instant now;
  private long tasks;

  /**
   * The result of the simulation.
   *
   * @param moves the task starts and stops, by service name
   * @param unplaced the tasks that would find no node, by service name
   * @param refusals why the deployment must not start; empty if it may
   * @param whole whether the simulation ran to the end of the deployment
   */
  public record Outcome(
      Map<String, List<Forecast.Move>> moves,
      Map<String, List<Task>> unplaced,
      List<String> refusals,
      boolean whole) {}

  private DeploymentForecast(
      SwarmView view, DeploymentStarted started, Meta origin, Effort effort) {
    this.view = view;
    this.started = started;
    this.origin = origin;
    this.effort = effort;
    this.now = origin.time();
  }

  public static Outcome of(SwarmView view, DeploymentStarted started, Meta origin, Effort effort) {
    DeploymentForecast forecast = new DeploymentForecast(view, started, origin, effort);
    boolean whole = forecast.begin() && forecast.run();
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
                              .awaitedHome(waiting.getFirst())
                              .map(
                                  home ->
                                      forecast.waysToKeepData(
                                              waiting.getFirst().slotName(),
                                              new LocalData(view).node(home))
                                          + "; if the data are lost, follow it with: skep data start-empty "
                                          + waiting.getFirst().slotName())
                              .orElse(""))));
    }
    started.changes().services().forEach(forecast::requireData);
    return new Outcome(forecast.moves, forecast.unplaced, forecast.refusals, whole);
  }

  /** Refuses to start or restart a service if one of its slots would start without its data. */
  private void requireData(ServiceStep step) {
    if ((step.starts() || started.spec().operation() != null)
        && step.specs().noneMatch(spec -> view.dataPolicy(spec) instanceof DataPolicy.Freely)) {
      moves.getOrDefault(step.name(), List.of()).stream()
          .filter(move -> !move.leftBehind().isEmpty())
          .forEach(move -> refusals.add(withoutData(step, move)));
    }
  }

  private String withoutData(ServiceStep step, Forecast.Move move) {
    String slot = step.name() + "." + move.slot();
    return "%s: it %s%s%s"
        .formatted(
            slot,
            LeftData.words(move.leftBehind()),
            waysToKeepData(slot, move.leftBehind().getFirst().node()),
            step.starts()
                ? "; to start it anyway, after the waiting time that it may have for its data, run 'docker service update -d --label-rm %s %s'"
                    .formatted(StoppedLabel.LABEL, step.name())
                : "");
  }

  private String waysToKeepData(String slot, NodeId home) {
    return "; make that node available"
        + (view.node(home).filter(node -> node.value().isReady()).isPresent()
            ? ", or run 'skep data move " + slot + "'"
            : "");
  }

  /** Names the volumes and drivers behind Swarm's "missing plugin" error, which names neither. */
  private static String missingDrivers(Task task) {
    return Holdings.mounts(task.spec())
        .filter(_ -> String.valueOf(task.status().err()).contains("missing plugin"))
        .flatMap(
            mount ->
                Optional.ofNullable(mount.volumeOptions())
                    .map(VolumeOptions::driverConfig)
                    .map(LogDriver::name)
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
    String words = String.valueOf(refusal);
    if (words.contains("insufficient resources")) {
      return "; lower or remove its reservations";
    }
    return words.matches("(?s).*port .*already in use.*") ? "; publish another port" : "";
  }

  private boolean begin() {
    // Drop the tasks of removed services and stopping tasks, which will soon free their resources.
    view.tasksByService().keySet().stream()
        .filter(id -> view.service(OneOff.owner(id)).isEmpty())
        .toList()
        .forEach(id -> dropTasks(view.tasksOf(id), new ArrayList<>(), origin));
    dropStragglers(origin);
    Map<ServiceId, ServiceSpec> specs = new LinkedHashMap<>();
    for (ServiceStep step : started.changes().services()) {
      Optional.ofNullable(step.to())
          .ifPresent(to -> specs.put(step.id(), AutomatedSpecs.bounded(to.spec())));
    }
    LimitRules.against(effort.limits(), view, specs).ifPresent(why -> refusals.add(why.message()));
    // Allow pending tasks, so as to find them all. Skip container steps, which need real nodes.
    DeploymentStarted lenient =
        new DeploymentStarted(
            started.spec().allowingPending(),
            started.labels(),
            started.changes().withContainers(List.of(), List.of()));
    send(new DeploymentOrder.ToItself(new StartDeployment(lenient)), origin)
        .ifPresent(why -> refusals.add(why.message()));
    return refusals.isEmpty();
  }

  private boolean run() {
    DeploymentPlanner planner = new DeploymentPlanner(effort.limits());
    while (effort.goesOn().getAsBoolean() && settle() && refusals.isEmpty()) {
      Plan plan = planner.plan(view, TRIAL, now);
      Instant wake = plan.wakeAt();
      if (!plan.orders().isEmpty()) {
        plan.orders().forEach(order -> carryOut((PlannedCommand.OfDeployment) order));
      } else if (wake == null) {
        return !planner.all(view).contains(TRIAL);
      } else {
        now = wake;
      }
    }
    return false;
  }

  private void carryOut(PlannedCommand.OfDeployment planned) {
    Meta own = new Meta(now, origin.principal(), planned.recordedCause());
    switch (planned.order()) {
      case DeploymentOrder.ToItself(DeploymentCommand command) -> note(command, own);
      case DeploymentOrder order ->
          send(order, planned.meta(own))
              .flatMap(why -> order.refused(why, false))
              .ifPresent(command -> note(command, own));
    }
    if (planned.order() instanceof DeploymentOrder.ToService to
        && to.command() instanceof RemoveService) {
      dropTasks(view.tasksOf(to.id()), movesOf(to.name()), own);
    }
    if (planned.order() instanceof DeploymentOrder.ToService) {
      dropStragglers(own);
    }
  }

  private void note(DeploymentCommand command, Meta meta) {
    if (command instanceof FailDeployment fail) {
      refusals.add(fail.failure().reason() + remedy(fail.failure().reason()));
      return;
    }
    if (command instanceof FinishStep(StepFinished step)) {
      List<Task> waiting =
          view.serviceNamed(step.object()).stream()
              .flatMap(this::tasksOf)
              .filter(Task::lacksNode)
              .toList();
      if (!waiting.isEmpty()) {
        unplaced.put(step.object(), waiting);
      }
    }
    var _ = send(new DeploymentOrder.ToItself(command), meta);
  }

  private Optional<Rejection> send(DeploymentOrder order, Meta meta) {
    TrialOrders.Tried tried = TrialOrders.of(view, TRIAL, order, meta);
    view = tried.view();
    return Optional.ofNullable(tried.refusal());
  }

  private Stream<Task> tasksOf(ServiceId id) {
    return view.tasksOf(id).stream().sorted().map(task -> view.task(task).orElseThrow().value());
  }

  /** Drops tasks that hold released storage and are stopping or one-off, as if they had ended. */
  private void dropStragglers(Meta meta) {
    List<TaskId> ending =
        new Stragglers(view, started.changes())
            .all()
            .filter(
                id -> {
                  Task task = view.task(id).orElseThrow().value();
                  return !task.isRunnable() || OneOff.is(task.serviceId());
                })
            .toList();
    dropTasks(ending, new ArrayList<>(), meta);
  }

  private void dropTasks(Collection<TaskId> dropped, List<Forecast.Move> stops, Meta meta) {
    TrialSwarm swarm = new TrialSwarm(view, (before, after, event) -> {});
    for (TaskId id : new TreeSet<>(dropped)) {
      Task task = view.task(id).orElseThrow().value();
      if (task.isRunnable()) {
        stops.add(
            new Forecast.Move(
                Forecast.Move.Kind.STOP,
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

  private List<Forecast.Move> movesOf(String service) {
    return moves.computeIfAbsent(service, _ -> new ArrayList<>());
  }

  /**
   * Simulates the services that the deployment waits for until no task starts or stops any more;
   * returns false if that takes too long. Loops because one service may free capacity for another.
   */
  private boolean settle() {
    view = new VolumeSteps(view, started.changes()).assumeCreated(origin);
    Rollout rollout = Rollout.of(view, TRIAL, now, effort.limits());
    List<ServiceStep> watched =
        rollout.changes().services().stream()
            .filter(
                step ->
                    !rollout.isFinished(step.name())
                        && rollout.matters(step)
                        && rollout.service(step).isPresent()
                        && rollout.command(step).isEmpty())
            .toList();
    for (boolean hasMoved = true; hasMoved; ) {
      hasMoved = false;
      for (ServiceStep step : watched) {
        Forecast.Outcome outcome =
            Forecast.ofRollout(
                view, step.id(), now, () -> new TaskId("trial%010d".formatted(++tasks)), effort);
        movesOf(step.name()).addAll(outcome.moves());
        hasMoved |= !outcome.moves().isEmpty();
        view = outcome.end();
        now = now.plus(outcome.length());
        if (!outcome.whole()) {
          return false;
        }
      }
    }
    watched.forEach(this::requireRoomForCanaries);
    return true;
  }

  /** Refuses a canary without a node, even with --allow-pending: it would never be promoted. */
  private void requireRoomForCanaries(ServiceStep step) {
    Service service = view.service(step.id()).orElseThrow().value();
    tasksOf(step.id())
        .filter(task -> service.isCanary(task.revision()) && task.lacksNode())
        .findFirst()
        .ifPresent(
            task ->
                refusals.add(
                    step.name()
                        + ": a canary would find no node beside the old tasks: "
                        + task.status().err()));
  }
}
