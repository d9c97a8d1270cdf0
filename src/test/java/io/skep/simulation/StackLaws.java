package io.skep.simulation;

import io.skep.entity.deployment.DeploymentCause;
import io.skep.entity.deployment.DeploymentEvent.DeploymentEnded;
import io.skep.entity.deployment.DeploymentEvent.DeploymentStarted;
import io.skep.entity.deployment.DeploymentState;
import io.skep.entity.deployment.ServiceStep;
import io.skep.entity.deployment.StackChanges;
import io.skep.entity.service.Service;
import io.skep.entity.service.ServiceEvent;
import io.skep.entity.task.Task;
import io.skep.entity.task.TaskEvent.TaskCreated;
import io.skep.model.OneOffNames;
import io.skep.model.ServiceId;
import io.skep.model.spec.Autoscaling;
import io.skep.model.spec.LocalVolumes;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskState;
import io.skep.model.stack.Dependency;
import io.skep.orchestrator.DryRunSwarm;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What holds for every deployment, judged from the events alone. */
final class StackLaws implements DryRunSwarm.Listener {
  private final Set<String> changed = new HashSet<>();
  private final Set<String> takenBack = new HashSet<>();

  /** The services whose present spec has had a task that ran, or for a job one that completed. */
  private final Set<String> proven = new HashSet<>();

  private StackChanges changes;
  private SwarmView first;
  private boolean isExcused;

  /** Says that somebody else changes the stack during this deployment. */
  void excuse() {
    isExcused = true;
  }

  static Map<String, ServiceSpec> specs(SwarmView view) {
    return view.services().values().stream()
        .map(Versioned::value)
        .collect(Collectors.toMap(Service::name, Service::spec));
  }

  @Override
  public void onEvent(SwarmView before, SwarmView after, LoggedEvent logged) {
    switch (logged.recorded().event()) {
      case DeploymentStarted started -> {
        changes = started.changes();
        first = before;
        isExcused = false;
        Stream.of(changed, takenBack, proven).forEach(Set::clear);
      }
      case DeploymentEnded ended when !isExcused -> ended(after, ended.outcome());
      case ServiceEvent _ ->
          DeploymentCause.of(logged.recorded().meta().cause())
              .ifPresent(
                  cause -> {
                    ServiceId id = new ServiceId(logged.id());
                    stopsLast(before, id, cause);
                    jobWaits(before, id, cause);
                    service(
                        after.service(id).or(() -> before.service(id)).orElseThrow().value().name(),
                        cause.rollback());
                  });
      case TaskCreated task
          when after
              .service(task.serviceId())
              .filter(it -> it.value().isStopped() && it.value().revision() == task.revision())
              .isPresent() ->
          throw new LawBroken("a stopped service gets no task", task.serviceName());
      case TaskCreated task
          when task.desired() == TaskState.COMPLETE && takenBack.contains(task.serviceName()) ->
          Laws.hold(
              "no job runs because it is taken back",
              first.service(task.serviceId()).isEmpty()
                  || task.revision()
                      < after.service(task.serviceId()).orElseThrow().value().revision(),
              task.serviceName());
      default -> {}
    }
    after.tasks().values().forEach(task -> note(after, task.value()));
    Map<String, String> writers = new HashMap<>();
    after.tasks().values().stream()
        .map(Versioned::value)
        .filter(task -> task.state() == TaskState.STARTING || task.state() == TaskState.RUNNING)
        .forEach(
            task ->
                LocalVolumes.writable(task.spec())
                    .forEach(
                        volume ->
                            Laws.hold(
                                "a volume has one service at a time",
                                writers
                                    .computeIfAbsent(
                                        volume,
                                        _ -> OneOffNames.realServiceName(task.serviceName()))
                                    .equals(OneOffNames.realServiceName(task.serviceName())),
                                volume)));
  }

  private void stopsLast(SwarmView view, ServiceId id, DeploymentCause cause) {
    changes.services().stream()
        .filter(step -> step.id().equals(id) && step.stopsService() && !cause.rollback())
        .flatMap(step -> step.dependencies().stream())
        .flatMap(client -> changes.service(client.service()).stream())
        .filter(ServiceStep::stopsService)
        .forEach(
            client ->
                Laws.hold(
                    "a service stops after its clients",
                    view.shared()
                            .deployments()
                            .get(cause.id())
                            .orElseThrow()
                            .finishedStep(client.name(), false)
                            .isPresent()
                        && view.tasksOf(client.id()).stream()
                            .map(task -> view.task(task).orElseThrow().value())
                            .noneMatch(
                                task ->
                                    task.state() == TaskState.RUNNING
                                        && view.node(task.nodeId())
                                            .orElseThrow()
                                            .value()
                                            .isReady()),
                    client.name()));
  }

  private void jobWaits(SwarmView view, ServiceId id, DeploymentCause cause) {
    changes.services().stream()
        .filter(step -> step.id().equals(id) && !cause.rollback())
        .filter(step -> step.specs().anyMatch(ServiceSpec::runsToCompletion))
        .flatMap(step -> step.dependencies().stream())
        .filter(each -> each.condition() == Dependency.Condition.HEALTHY)
        .forEach(
            each ->
                Laws.hold(
                    "a job starts after the monitoring of what it needs",
                    view.shared()
                        .deployments()
                        .get(cause.id())
                        .orElseThrow()
                        .finishedStep(each.service(), false)
                        .isPresent(),
                    each));
  }

  private void note(SwarmView view, Task task) {
    view.service(task.serviceId())
        .map(Versioned::value)
        .filter(service -> changed.contains(service.name()) && !proven.contains(service.name()))
        .filter(
            service ->
                service.spec().runsToCompletion()
                    ? task.revision() == service.revision() && task.state() == TaskState.COMPLETE
                    : task.runningAt() != null && task.spec().equals(service.spec().taskTemplate()))
        .ifPresent(service -> proven.add(service.name()));
  }

  private void service(String name, boolean back) {
    Laws.hold(
        "a deployment changes a service once each way",
        (back ? takenBack : changed).add(name),
        name);
    Laws.hold("only what was changed is taken back", changed.contains(name), name);
    for (Dependency each :
        back ? List.<Dependency>of() : changes.service(name).orElseThrow().dependencies()) {
      Laws.hold(
          "a service changes after those that it depends on",
          each.condition() == Dependency.Condition.STARTED
              || !changes.service(each.service()).orElseThrow().changesService()
              || proven.contains(each.service())
              || (changed.contains(each.service()) && isResting(each.service())),
          name,
          each);
    }
  }

  /** An undo gives a job its spec without running it. */
  private boolean isResting(String name) {
    ServiceStep step = changes.service(name).orElseThrow();
    return step.action() == ServiceStep.Action.REVERT && step.to().spec().runsToCompletion();
  }

  private void ended(SwarmView view, DeploymentState outcome) {
    if (outcome == DeploymentState.ROLLED_BACK) {
      Map<String, ServiceSpec> back = new HashMap<>(specs(first));
      changes.services().stream()
          .filter(step -> step.fallback() != null && changed.contains(step.name()))
          .forEach(step -> back.put(step.name(), step.fallback().spec()));
      Laws.hold(
          "a rollback leaves all as it was",
          specs(view).equals(back) && view.shared().names().equals(first.shared().names()),
          changed,
          takenBack);
    } else if (outcome == DeploymentState.SUCCEEDED) {
      changes.services().stream()
          .filter(ServiceStep::changesService)
          .forEach(
              step ->
                  Laws.hold(
                      "a success has made every change",
                      Objects.equals(
                          step.to() == null ? null : declared(step.to().spec()),
                          declared(specs(view).get(step.name()))),
                      step.name()));
    }
  }

  private static ServiceSpec declared(ServiceSpec spec) {
    return spec != null && Autoscaling.isRequested(spec) ? spec.withMode(null) : spec;
  }
}
