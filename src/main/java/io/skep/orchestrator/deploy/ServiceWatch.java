package io.skep.orchestrator.deploy;

import io.skep.entity.deployment.Deployment;
import io.skep.entity.service.Service;
import io.skep.entity.task.Task;
import io.skep.entity.task.TaskOutcome;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.limit.Limits;
import io.skep.model.spec.ContainerStatus;
import io.skep.model.spec.RestartPolicy;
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
import io.skep.state.SlotHistory;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Derives a service's {@link Readiness} from its tasks, after a stack deployment has changed it. A
 * slot is one replica, with its successive tasks. A task serves if it runs and is healthy, is
 * wanted if it should run, and is runnable if it also has not ended. An update is open while it
 * runs or is paused. Canaries are trial tasks of an update, which then awaits their promotion.
 */
final class ServiceWatch {
  private static final int MAX_RESTARTS = 3;
  private static final Duration HEALTH_RECOVERY_TIMEOUT = Duration.ofSeconds(30);

  private final SwarmView view;
  private final Deployment deployment;
  private final ServiceId id;
  private final Service service;
  private final Deployments.Applied change;
  private final Instant now;
  private final Limits limits;
  private final boolean allowsPending; // whether tasks may stay without a node
  private final List<SlotHistory> slots;

  ServiceWatch(Rollout rollout, ServiceId id, Deployments.Applied change) {
    this.view = rollout.view();
    this.deployment = rollout.deployment();
    this.now = rollout.now();
    this.limits = rollout.limits();
    this.id = id;
    this.change = change;
    this.service = view.service(id).orElseThrow().value();
    // A job that others wait for must run, because they rely on its work, such as a migration.
    this.allowsPending =
        deployment.spec().allowPending()
            && !(service.spec().runsToCompletion()
                && rollout.changes().services().stream()
                    .anyMatch(step -> step.id().equals(id) && rollout.hasWaitingDependents(step)));
    this.slots = SlotHistory.of(view, id, _ -> true);
  }

  /** Whether a container of the service has started since the change. */
  boolean hasStarted() {
    return tasks()
        .filter(this::isSinceChange)
        .anyMatch(task -> hasProcess(task) || task.runningAt() != null);
  }

  /**
   * Whether the container has a process. STARTING alone is too early, because the engine may not
   * have started the container yet, and a dependent service may not retry.
   */
  private static boolean hasProcess(Task task) {
    ContainerStatus container = task.status().containerStatus();
    return isContainerStarting(task) && container != null && container.pid() != 0;
  }

  private static boolean isContainerStarting(Task task) {
    return task.state() == TaskState.STARTING && !VolumeWait.lacksContainer(task);
  }

  Readiness readiness() {
    if (service.runsNoTasks()) { // stopped, not scheduled yet, or a job restored by a rollback
      return readinessOf(State.READY, "has its spec back, and does not run");
    }
    return persistentFailure()
        .or(this::timeoutFailure)
        .or(this::lateRestartFailure)
        .orElseGet(() -> service.spec().runsToCompletion() ? jobReadiness() : serviceReadiness());
  }

  /** Watches a scheduled job only for the monitoring period, because its run may take hours. */
  Readiness firstRunReadiness() {
    Readiness run = readiness();
    Instant until =
        runnableTasks()
            .filter(task -> isSinceChange(task) && task.outcome() == TaskOutcome.NOT_ENDED)
            .map(this::monitoredUntil)
            .max(Instant::compareTo)
            .orElse(Instant.MAX);
    if (until.equals(Instant.MAX)
        || (run.state() != State.STARTING && run.state() != State.RETRYING)) {
      return run;
    }
    return now.isBefore(until)
        ? new Readiness(run.state(), run.detail(), run.causeIndex(), until)
        : readinessOf(State.READY, "its first run goes on");
  }

  /** Returns a failure that counts even after the service was ready: a failed update or crashes. */
  Optional<Readiness> persistentFailure() {
    UpdateStatus status = service.updateStatus();
    String failureReason =
        status != null && service.hasPausedUpdate() && !allExitedAsIntended()
            ? status.message()
            : change.rolledBack(); // the reason, if something else has rolled the service back
    if (failureReason != null) {

      return Optional.of(
          readinessOf(
              State.FAILED, withError(UpdateStatus.displayMessage(failureReason), lastError())));
    }
    return maxSlotRestarts() >= MAX_RESTARTS
            && !hasRestartLimit()
            && !currentTasks().allMatch(this::isStable)
        ? Optional.of(
            withLastFailure(
                State.CRASHING,
                lastFailure().isPresent()
                    ? "its tasks fail again and again"
                    : "its tasks exit with 0 again and again; if it is meant to run once, give it deploy.mode: replicated-job, or deploy a Compose file with --read-as compose"))
        : Optional.empty();
  }

  private Readiness jobReadiness() {
    if (mayLeavePending() && runnableTasks().allMatch(Task::failedToSchedule)) {
      return readinessOf(State.READY, progressMessage());
    }
    if (JobRuns.isInProgress(view, id, now, limits)) {
      return new Readiness(
          maxSlotRestarts() > 0 ? State.RETRYING : State.STARTING,
          withError("the job runs", waitReason()),
          serviceIndex(),
          nextDeadline());
    }
    return JobOutcome.isComplete(view, id)
        ? readinessOf(State.READY, "completed")
        : withLastFailure(
            State.FAILED,
            lastFailure().isPresent()
                ? "the job has failed"
                : wasDrained()
                    ? "the deadline of a drain has stopped the job"
                    : "the job has lost its node, or found none");
  }

  private boolean wasDrained() {
    return currentTasks()
        .filter(task -> isSinceChange(task) && task.outcome() == TaskOutcome.STOPPED)
        .anyMatch(task -> NodeDrain.of(view, task.nodeId()).isPresent());
  }

  /**
   * Whether all slots have been updated and their new tasks serve, so that at most the monitoring
   * period remains. False until the service is ready if one of its new tasks has failed.
   */
  boolean isRolledOut() {
    return switch (readiness().state()) {
      case READY -> true;
      case STARTING, MONITORING -> lastFailure().isEmpty() && hasOnlyNewTasks();
      case RETRYING, CRASHING, FAILED -> false;
    };
  }

  private boolean hasOnlyNewTasks() {
    return !service.awaitsPromotion()
        && runnableTasks()
            .filter(this::isAwaited)
            .allMatch(task -> task.isServing() && isUpToDate(task))
        && isPlannerIdle();
  }

  /** Whether the orchestrator has no commands left to issue, judged by a dry run. */
  private boolean isPlannerIdle() {
    return new ServicePlanner(() -> new TaskId("trial"), limits)
        .plan(view, id, now)
        .commands()
        .isEmpty();
  }

  /** Whether the deployment waits for the task to serve. */
  private boolean isAwaited(Task task) {
    return !hasExitedAsIntended(task) && !(allowsPending && task.failedToSchedule());
  }

  /** Ready once all awaited tasks serve, and have run for the monitoring period. */
  private Readiness serviceReadiness() {
    boolean isPlannerIdle = isPlannerIdle();
    List<Task> awaited = currentTasks().filter(this::isAwaited).toList();
    boolean isUpdating =
        !service.hasNoOpenUpdate() && !service.hasPausedUpdate() && !mayLeavePending();
    if (isPlannerIdle && !isUpdating && awaited.stream().anyMatch(this::leavesSlotEmpty)) {
      String how = lastFailure().isPresent() ? "failed" : "ended";
      return withLastFailure(
          State.FAILED, "a task has " + how + ", and its restart policy allows no other");
    }
    List<Task> wanted = awaited.stream().filter(Task::isWanted).toList();
    if (recoveryDeadlines().anyMatch(deadline -> !now.isBefore(deadline))) {
      return readinessOf(
          State.FAILED,
          TaskStatus.HEALTH_CHECK_FAILS + "; with --no-rollback it would keep running");
    }
    if (!isPlannerIdle || wanted.stream().anyMatch(task -> !task.isServing())) {
      return new Readiness(
          maxSlotRestarts() > 0 ? State.RETRYING : State.STARTING,
          withError(progressMessage(), waitReason()),
          serviceIndex(),
          nextDeadline());
    }
    if (isUpdating) {
      return new Readiness(State.MONITORING, updateMessage(), serviceIndex(), nextDeadline());
    }
    return wanted.stream()
        .map(this::monitoredUntil)
        .max(Instant::compareTo)
        .filter(now::isBefore)
        .map(
            until ->
                new Readiness(
                    maxSlotRestarts() > 0 ? State.RETRYING : State.STARTING,
                    progressMessage(),
                    serviceIndex(),
                    until))
        .orElseGet(() -> readinessOf(State.READY, progressMessage()));
  }

  /** Describes an update whose tasks all serve, with its status only if that adds information. */
  private String updateMessage() {
    String status = Objects.requireNonNull(service.updateStatus()).displayMessage();
    if (service.awaitsPromotion()) {
      return status;
    }
    if (hasOnlyNewTasks()) {
      return progressMessage() + "; monitoring them";
    }
    return status.equals(UpdateStatus.IN_PROGRESS)
        ? progressMessage()
        : progressMessage() + "; " + status;
  }

  /**
   * Whether the task ended unexpectedly and is not replaced. A global task that was lost with its
   * node does not count, because its slot may be gone too.
   */
  private boolean leavesSlotEmpty(Task task) {
    return isSinceChange(task)
        && !task.isWanted()
        && switch (task.outcome()) {
          case COMPLETED, CRASHED, REJECTED -> task.hasFailed(service.spec());
          case EVICTED, INTERRUPTED, VOLUME_LOST, NODE_LOST -> !service.spec().isGlobal();
          case NOT_ENDED, WITHDRAWN, STOPPED -> false;
        };
  }

  private Instant monitoredUntil(Task task) {
    UpdateConfig config = service.spec().updateConfig();
    Duration monitor = config == null ? UpdateConfig.DEFAULT_MONITOR : config.monitorOrDefault();
    Instant since = task.runningAt();
    if (since == null) {
      return Instant.MAX;
    }
    // The rolling update has already monitored the tasks that it created.
    boolean alreadyMonitored = task.isMadeByUpdate() && service.hasNoOpenUpdate();
    if (!isSinceChange(task)) {
      return task.replaces() == null
          ? Instant.MIN
          // An older task that replaces another may be in a crash loop.
          : since.plus(UpdateConfig.DEFAULT_MONITOR);
    }
    return alreadyMonitored ? Instant.MIN : since.plus(monitor);
  }

  private boolean isStable(Task task) {
    return hasExitedAsIntended(task)
        || (!task.hasFailed(service.spec())
            && (!task.isRunnable() || !now.isBefore(monitoredUntil(task))));
  }

  private Optional<Readiness> timeoutFailure() {
    return startingTasks()
        .filter(task -> !now.isBefore(deadline(task)))
        .findFirst()
        .map(
            task ->
                readinessOf(
                    State.FAILED,
                    withError(
                        "a task is still %s after %d s"
                            .formatted(
                                isContainerStarting(task) ? "not healthy" : task.state(),
                                deployment.spec().timeoutSeconds()),
                        waitReason())));
  }

  /** Fails the service immediately if a failed task's restart is not due before the timeout. */
  private Optional<Readiness> lateRestartFailure() {
    return startingTasks()
        .filter(task -> isSinceChange(task) && lastFailure().isPresent())
        .filter(task -> task.notBefore() != null && task.notBefore().isAfter(deadline(task)))
        .findFirst()
        .map(
            _ ->
                withLastFailure(
                    State.FAILED,
                    "a task has failed, and its restart delay is longer than the timeout of %d s"
                        .formatted(deployment.spec().timeoutSeconds())));
  }

  private Stream<Task> startingTasks() {
    return runnableTasks().filter(task -> task.state() != TaskState.RUNNING && isAwaited(task));
  }

  private Instant deadline(Task task) {
    return (task.createdAt().isAfter(change.time()) ? task.createdAt() : change.time())
        .plusSeconds(deployment.spec().timeoutSeconds());
  }

  private @Nullable Instant nextDeadline() {
    return Stream.concat(startingTasks().map(this::deadline), recoveryDeadlines())
        .filter(now::isBefore)
        .min(Instant::compareTo)
        .orElse(null);
  }

  /** Returns the recovery deadline of each task that keeps running with a failing health check. */
  private Stream<Instant> recoveryDeadlines() {
    return runnableTasks()
        .filter(task -> task.status().failsHealthCheck() && isUpToDate(task))
        .map(task -> task.updatedAt().plus(HEALTH_RECOVERY_TIMEOUT));
  }

  private boolean mayLeavePending() {
    return allowsPending
        && !service.awaitsPromotion()
        && runnableTasks().anyMatch(Task::failedToSchedule);
  }

  /**
   * Returns the highest number of restarts in one slot since the deployment last made progress.
   * Earlier restarts do not count, because that progress may have fixed their cause.
   */
  private long maxSlotRestarts() {
    Instant since =
        deployment.updatedAt().isAfter(change.time()) ? deployment.updatedAt() : change.time();
    Predicate<Task> isCounted = task -> isSinceChange(task) && task.hasFailed(service.spec());
    return slots.stream()
        .map(slot -> slot.restartTimes(view, revision -> revision >= change.revision(), isCounted))
        .mapToLong(restarts -> restarts.tailSet(since, false).size())
        .max()
        .orElse(0);
  }

  private boolean hasRestartLimit() {
    RestartPolicy policy = RestartPolicy.of(service.spec().taskTemplate());
    return policy.attemptLimit() > 0 && Objects.requireNonNullElse(policy.window(), 0L) == 0;
  }

  /** Whether all tasks exited as intended. An update mistakes that for a failure, and pauses. */
  private boolean allExitedAsIntended() {
    return !slots.isEmpty()
        && currentTasks().allMatch(task -> hasExitedAsIntended(task) && isUpToDate(task));
  }

  /** Whether the task exited as intended, or is waiting to repeat a periodic run that did. */
  private boolean hasExitedAsIntended(Task task) {
    if (task.outcome() == TaskOutcome.COMPLETED) {
      return !task.hasFailed(service.spec());
    }
    return task.desired() == TaskState.READY
        && Optional.ofNullable(task.replaces())
            .flatMap(view::task)
            .filter(before -> before.value().isPeriodicRun())
            .isPresent();
  }

  private Stream<Task> currentTasks() {
    return slots.stream().map(slot -> slot.current().task());
  }

  private Stream<Task> tasks() {
    return slots.stream().flatMap(slot -> slot.tasks().stream()).map(SlotHistory.Entry::task);
  }

  private Stream<Task> runnableTasks() {
    return tasks().filter(Task::isRunnable);
  }

  private boolean isSinceChange(Task task) {
    return task.revision() >= change.revision();
  }

  private boolean isUpToDate(Task task) {
    return !SpecDrift.isOutdated(view, service, task);
  }

  private String progressMessage() {
    Optional<CanaryProgress> canaries = CanaryProgress.of(view, id);
    if (canaries.isPresent()) {
      return canaries.get().describe();
    }
    long total =
        service.spec().replicas().orElseGet(() -> currentTasks().filter(Task::isRunnable).count());
    return "%d of %d tasks %s"
        .formatted(
            currentTasks()
                .filter(task -> task.isRunning() || hasExitedAsIntended(task))
                .filter(this::isUpToDate)
                .count(),
            total,
            replacesTasks() ? "replaced" : "are up");
  }

  /** Whether the change replaces running tasks, rather than only starting new ones. */
  private boolean replacesTasks() {
    return runnableTasks()
        .anyMatch(task -> !isUpToDate(task) || (isSinceChange(task) && task.isMadeByUpdate()));
  }

  /** Appends the error, unless the message already contains it. */
  private static String withError(String message, String error) {
    return message.contains(error) ? message : message + " (" + error + ")";
  }

  private String waitReason() {
    return runnableTasks()
        .filter(task -> task.failedToSchedule() || VolumeWait.reasonOf(task).isPresent())
        .findFirst()
        .or(
            () ->
                runnableTasks()
                    .filter(task -> task.status().isWaiting() || task.status().failsHealthCheck())
                    .findFirst())
        .map(task -> task.status().err())
        .orElseGet(this::lastError);
  }

  private Optional<Versioned<Task>> lastFailure() {
    return slots.stream()
        .flatMap(slot -> slot.tasks().stream())
        .filter(each -> isSinceChange(each.task()) && each.task().outcome().isError())
        .max(Comparator.comparingLong(SlotHistory.Entry::createdIndex))
        .flatMap(each -> view.task(each.id()));
  }

  private String lastError() {
    return lastFailure().map(each -> each.value().status().explainedError()).orElse("");
  }

  private long serviceIndex() {
    return view.service(id).orElseThrow().index();
  }

  private Readiness withLastFailure(State state, String detail) {
    return new Readiness(
        state,
        withError(detail, lastError()),
        lastFailure().map(Versioned::index).orElseGet(this::serviceIndex),
        null);
  }

  private Readiness readinessOf(State state, String detail) {
    return new Readiness(state, detail, serviceIndex(), null);
  }
}
