package io.skep.orchestrator.deploy;

import io.skep.entity.deployment.Deployment;
import io.skep.entity.service.Service;
import io.skep.entity.task.Task;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.limit.Limits;
import io.skep.model.spec.RestartCondition;
import io.skep.model.spec.RestartPolicy;
import io.skep.model.spec.TaskSpec;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.TaskStatus;
import io.skep.model.spec.UpdateConfig;
import io.skep.model.spec.UpdateStatus;
import io.skep.orchestrator.JobRuns;
import io.skep.orchestrator.ServicePlanner;
import io.skep.orchestrator.SpecDrift;
import io.skep.orchestrator.VolumeWait;
import io.skep.orchestrator.deploy.Readiness.State;
import io.skep.state.CanaryProgress;
import io.skep.state.Deployments;
import io.skep.state.NodeDrain;
import io.skep.state.Slot;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the {@link Readiness} of a service from its tasks. */
final class ServiceWatch {
  private static final int MOST_RESTARTS = 3;
  private static final Duration MONITOR = Duration.ofSeconds(5);

  /** With such a restart delay, a program that ends well is meant to run from time to time. */
  private static final Duration PERIODIC = Duration.ofMinutes(1);

  private final SwarmView view;
  private final Deployment deployment;
  private final ServiceId id;
  private final Service service;
  private final Deployments.Applied change;
  private final Instant now;
  private final Limits limits;
  private final boolean allowsPending;
  private final List<Versioned<Task>> tasks;

  /** Looks at a service that exists, and has had this change. */
  ServiceWatch(Rollout rollout, ServiceId id, Deployments.Applied change) {
    this.view = rollout.view();
    this.deployment = rollout.deployment();
    this.now = rollout.now();
    this.limits = rollout.limits();
    this.id = id;
    this.change = change;
    this.service = view.service(id).orElseThrow().value();
    // What waits for a job relies on its work, such as a migration.
    this.allowsPending =
        deployment.spec().allowPending()
            && !(service.spec().runsToCompletion()
                && rollout.changes().services().stream()
                    .anyMatch(step -> step.id().equals(id) && rollout.isAwaited(step)));
    this.tasks =
        view.tasksOf(id).stream()
            .flatMap(task -> view.task(task).stream())
            .filter(each -> each.value().desired() != TaskState.REMOVE)
            .sorted(Comparator.comparingLong(Versioned::createdIndex))
            .toList();
  }

  /** Whether one of its containers has started. */
  boolean hasStarted() {
    return tasks.stream()
        .anyMatch(
            each ->
                (each.value().state() == TaskState.STARTING
                        && !VolumeWait.lacksContainer(each.value()))
                    || each.value().runningAt() != null);
  }

  Readiness readiness() {
    if (service.rests()) {
      return is(State.READY, "has its spec back, and does not run");
    }
    return relapse()
        .or(this::overdue)
        .orElseGet(() -> service.spec().runsToCompletion() ? ofJob() : ofService());
  }

  /** Returns what counts against it even if it has been ready. */
  Optional<Readiness> relapse() {
    UpdateStatus status = service.updateStatus();
    String why =
        status != null && service.hasPaused() && !runsOnlyOnce()
            ? status.message()
            : change.rolledBack();
    if (why != null) {
      boolean hasError =
          lastFailure().map(each -> each.value().status().err()).filter(why::contains).isPresent();
      return Optional.of(is(State.FAILED, hasError ? why : why + lastError()));
    }
    return restarts() >= MOST_RESTARTS
            && !givesUpByItself()
            && !newest().stream().allMatch(this::isFine)
        ? Optional.of(
            byLastFailure(
                State.CRASHING,
                lastFailure().isPresent()
                    ? "its tasks fail again and again"
                    : "its tasks exit with 0 again and again; if it is meant to run once, give it deploy.mode: replicated-job"))
        : Optional.empty();
  }

  private Readiness ofJob() {
    if (mayLeavePending() && wanted().allMatch(ServiceWatch::lacksNode)) {
      return is(State.READY, counts());
    }
    if (JobRuns.isUnderWay(view, id, now, limits)) {
      return new Readiness(
          restarts() > 0 ? State.RETRYING : State.STARTING,
          "the job runs" + obstacle(),
          latest(),
          nextTimeout());
    }
    return JobOutcome.isComplete(view, id)
        ? is(State.READY, "completed")
        : byLastFailure(
            State.FAILED,
            lastFailure().isPresent()
                ? "the job has failed"
                : wasDrained()
                    ? "the deadline of a drain has stopped the job"
                    : "the job has lost its node, or found none");
  }

  private boolean wasDrained() {
    return newest().stream()
        .filter(task -> isRecent(task) && task.state() == TaskState.SHUTDOWN)
        .anyMatch(task -> NodeDrain.of(view, task.nodeId()).isPresent());
  }

  private Readiness ofService() {
    boolean isPlanned =
        new ServicePlanner(() -> new TaskId("trial"), limits)
            .plan(view, id, now)
            .orders()
            .isEmpty();
    List<Task> awaited =
        newest().stream()
            .filter(task -> !hasDoneItsWork(task) && !(allowsPending && lacksNode(task)))
            .toList();
    boolean isUpdating = !service.hasSettled() && !service.hasPaused() && !mayLeavePending();
    if (isPlanned
        && !isUpdating
        && awaited.stream()
            .anyMatch(task -> isRecent(task) && hasFailed(task) && !isWanted(task))) {
      return byLastFailure(
          State.FAILED, "a task has failed, and its restart policy allows no other");
    }
    List<Task> live = awaited.stream().filter(ServiceWatch::isWanted).toList();
    if (!isPlanned || live.stream().anyMatch(task -> !task.status().runsWell())) {
      return new Readiness(
          restarts() > 0 ? State.RETRYING : State.STARTING,
          counts() + obstacle(),
          latest(),
          nextTimeout());
    }
    if (isUpdating) {
      return new Readiness(
          State.WATCHED,
          (service.awaitsPromotion() ? "" : counts() + "; ")
              + Objects.requireNonNull(service.updateStatus()).message(),
          latest(),
          nextTimeout());
    }
    return live.stream()
        .map(this::provenAt)
        .max(Instant::compareTo)
        .filter(now::isBefore)
        .map(
            until ->
                new Readiness(
                    restarts() > 0 ? State.RETRYING : State.STARTING, counts(), latest(), until))
        .orElseGet(() -> is(State.READY, counts()));
  }

  /** When a task will have run for the monitoring time. */
  private Instant provenAt(Task task) {
    UpdateConfig config = service.spec().updateConfig();
    Duration monitor =
        config == null || config.monitor() == 0 ? MONITOR : Duration.ofNanos(config.monitor());
    Instant since = task.runningAt();
    if (since == null) {
      return Instant.MAX;
    }
    boolean isOfUpdate = task.isMadeByUpdate() && service.hasSettled(); // which has watched it
    if (!isRecent(task)) {
      return task.replaces() == null
          ? Instant.MIN
          : since.plus(MONITOR); // It may be in a crash loop.
    }
    return isOfUpdate ? Instant.MIN : since.plus(monitor);
  }

  private boolean isFine(Task task) {
    return hasDoneItsWork(task)
        || (!task.hasRunOut() && (!task.isRunnable() || !now.isBefore(provenAt(task))));
  }

  private Optional<Readiness> overdue() {
    return starting()
        .filter(task -> !now.isBefore(timeout(task)))
        .findFirst()
        .map(
            task ->
                is(
                    State.FAILED,
                    "a task is still %s after %d s%s"
                        .formatted(
                            task.state() == TaskState.STARTING && !VolumeWait.lacksContainer(task)
                                ? "not healthy"
                                : task.state(),
                            deployment.spec().timeoutSeconds(),
                            obstacle())));
  }

  private Stream<Task> starting() {
    return wanted()
        .filter(task -> task.state() != TaskState.RUNNING && !hasDoneItsWork(task))
        .filter(task -> !(allowsPending && lacksNode(task)));
  }

  private Instant timeout(Task task) {
    return (task.createdAt().isAfter(change.time()) ? task.createdAt() : change.time())
        .plusSeconds(deployment.spec().timeoutSeconds());
  }

  private @Nullable Instant nextTimeout() {
    return starting().map(this::timeout).min(Instant::compareTo).orElse(null);
  }

  private boolean mayLeavePending() {
    return allowsPending
        && !service.awaitsPromotion()
        && wanted().anyMatch(ServiceWatch::lacksNode);
  }

  /** Whether the scheduler has found no node for it. */
  static boolean lacksNode(Task task) {
    return task.isRunnable()
        && task.state() == TaskState.PENDING
        && task.status().err() != null
        && !TaskStatus.NEEDS_ROOM.equals(task.status().err());
  }

  /** The most restarts of a slot since the deployment last got on, which may have been the cure. */
  private long restarts() {
    Instant since =
        deployment.updatedAt().isAfter(change.time()) ? deployment.updatedAt() : change.time();
    return Stream.ofNullable(view.restarts().get(id))
        .flatMap(slots -> slots.values().stream())
        .filter(history -> history.revision() >= change.revision())
        .mapToLong(history -> history.restarts().stream().filter(since::isBefore).count())
        .max()
        .orElse(0);
  }

  private RestartPolicy policy() {
    return Optional.ofNullable(service.spec().taskTemplate())
        .map(TaskSpec::restartPolicy)
        .orElse(new RestartPolicy(null, null, null, null));
  }

  private boolean givesUpByItself() {
    return Objects.requireNonNullElse(policy().maxAttempts(), 0L) > 0
        && Objects.requireNonNullElse(policy().window(), 0L) == 0;
  }

  /** An update takes any early end for a failure, also that of a program which is meant to end. */
  private boolean runsOnlyOnce() {
    return !tasks.isEmpty()
        && newest().stream().allMatch(task -> hasDoneItsWork(task) && isCurrent(task));
  }

  /** Whether it has ended well as it is meant to, or waits to repeat one that has. */
  private boolean hasDoneItsWork(Task task) {
    RestartPolicy policy = policy();
    boolean isPeriodic = Objects.requireNonNullElse(policy.delay(), 0L) >= PERIODIC.toNanos();
    if (task.state() == TaskState.COMPLETE) {
      return isPeriodic
          || service.spec().runsToCompletion()
          || RestartCondition.NONE.is(policy.condition())
          || RestartCondition.ON_FAILURE.is(policy.condition());
    }
    return isPeriodic
        && task.desired() == TaskState.READY
        && Optional.ofNullable(task.replaces())
            .flatMap(view::task)
            .filter(before -> before.value().state() == TaskState.COMPLETE)
            .isPresent();
  }

  /** The task that stands for each slot: the newest of those that should run, or else of all. */
  private Collection<Task> newest() {
    Map<Slot, Task> slots = new LinkedHashMap<>();
    for (Versioned<Task> each : tasks) {
      Task task = each.value();
      slots.merge(
          new Slot(id, task.slot(), task.slot() == 0 ? task.nodeId() : null),
          task,
          (older, newer) -> isWanted(older) && !isWanted(newer) ? older : newer);
    }
    return slots.values();
  }

  private Stream<Task> wanted() {
    return tasks.stream().map(Versioned::value).filter(Task::isRunnable);
  }

  /** Also a task that has ended is, until the orchestrator has decided whether it restarts. */
  private static boolean isWanted(Task task) {
    return !task.desired().isAfter(TaskState.COMPLETE);
  }

  private boolean isRecent(Task task) {
    return task.revision() >= change.revision();
  }

  private boolean isCurrent(Task task) {
    return !SpecDrift.isOn(view, service, task);
  }

  static boolean hasFailed(Task task) {
    return task.hasRunOut()
        && (task.state() == TaskState.FAILED || task.state() == TaskState.REJECTED);
  }

  private String counts() {
    Optional<CanaryProgress> canaries = CanaryProgress.of(view, id);
    if (canaries.isPresent()) {
      return canaries.get().words();
    }
    long all =
        service
            .spec()
            .replicas()
            .orElseGet(() -> newest().stream().filter(Task::isRunnable).count());
    return "%d of %d tasks are up"
        .formatted(
            newest().stream()
                .filter(
                    task ->
                        (task.state() == TaskState.RUNNING && task.isRunnable())
                            || hasDoneItsWork(task))
                .filter(this::isCurrent)
                .count(),
            all);
  }

  private String obstacle() {
    return wanted()
        .filter(task -> lacksNode(task) || VolumeWait.of(task).isPresent())
        .findFirst()
        .or(() -> wanted().filter(task -> task.status().isWaiting()).findFirst())
        .map(task -> " (" + task.status().err() + ")")
        .orElseGet(this::lastError);
  }

  private Optional<Versioned<Task>> lastFailure() {
    return tasks.reversed().stream()
        .filter(each -> isRecent(each.value()) && hasFailed(each.value()))
        .findFirst();
  }

  private String lastError() {
    return lastFailure()
        .map(each -> each.value().status().err())
        .map(error -> " (" + error + ")")
        .orElse("");
  }

  private long latest() {
    return view.service(id).orElseThrow().index();
  }

  private Readiness byLastFailure(State state, String detail) {
    return new Readiness(
        state,
        detail + lastError(),
        lastFailure().map(Versioned::index).orElseGet(this::latest),
        null);
  }

  private Readiness is(State state, String detail) {
    return new Readiness(state, detail, latest(), null);
  }
}
