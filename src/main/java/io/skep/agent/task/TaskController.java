package io.skep.agent.task;

import io.skep.agent.container.SecretDriverStatus;
import io.skep.agent.container.StepResult;
import io.skep.agent.container.TaskPlan;
import io.skep.agent.container.TaskRecord;
import io.skep.agent.container.TaskValidation;
import io.skep.agent.container.TaskWork;
import io.skep.agent.container.WaitMessages;
import io.skep.agent.engine.EngineException;
import io.skep.agent.session.Backoff;
import io.skep.agent.store.StoredTask;
import io.skep.agent.task.TaskMessage.Assign;
import io.skep.agent.task.TaskMessage.Blocked;
import io.skep.agent.task.TaskMessage.Persisted;
import io.skep.agent.task.TaskMessage.Pulled;
import io.skep.agent.task.TaskMessage.ReportStored;
import io.skep.agent.task.TaskMessage.Signal;
import io.skep.agent.task.TaskMessage.StepDone;
import io.skep.agent.task.TaskMessage.StepFailed;
import io.skep.agent.task.TaskMessage.StepOverdue;
import io.skep.model.Failures;
import io.skep.model.TaskId;
import io.skep.model.spec.ContainerStatus;
import io.skep.model.spec.Ending;
import io.skep.model.spec.TaskState;
import io.skep.model.spec.TaskStatus;
import io.skep.protocol.AgentMessage;
import io.skep.protocol.AssignedTask;
import io.skep.protocol.TaskReport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The actor that brings one task to its desired state, one step at a time.
 *
 * <p>A new state is written to the local store before it is reported. If the Docker Engine does not
 * respond, the step is retried with exponential backoff; the steps of {@link TaskWork} are safe to
 * repeat.
 *
 * <p>If the store cannot be written, only creating and starting the container are delayed. The
 * store may then miss that a task has ended, so a task that is loaded from it starts only once the
 * managers have assigned it again.
 */
final class TaskController extends AbstractBehavior<TaskMessage> {
  private static final Logger LOG = LoggerFactory.getLogger(TaskController.class);

  private final TaskSteps steps;
  private final ActorRef<AgentMessage> agent;
  private final TimerScheduler<TaskMessage> timers;
  private final Backoff backoff;
  private final WaitReporter waitReporter; // reports what a slow task is waiting for
  private TaskRecord record;

  /** The desired state has changed and is not in the store yet. */
  private boolean unsaved;

  private TaskState stateOnDisk;

  /** The error of the last write to the store; empty if it succeeded. */
  private Optional<String> diskError = Optional.empty();

  /** The managers have assigned the task since the Skep daemon started. */
  private boolean confirmed;

  /** A step or a write is in progress. */
  private boolean busy;

  /** The container may have changed since it was last inspected. */
  private boolean needsInspect = true;

  private boolean backingOff;

  /** The container is no longer desired. Read by steps that are queued for the engine. */
  private final AtomicBoolean cancelled = new AtomicBoolean();

  private boolean pullFinished;
  private Optional<String> pullError = Optional.empty();

  /** The error of the last step, so that a repeated error is logged once. */
  private String lastError = "";

  private boolean stoppingUnhealthy;
  private boolean deleted;
  private CompletableFuture<?> currentPull = CompletableFuture.completedFuture(Signal.INSPECT);

  private TaskController(
      ActorContext<TaskMessage> context,
      TimerScheduler<TaskMessage> timers,
      TaskSteps steps,
      ActorRef<AgentMessage> agent,
      StoredTask stored,
      Origin origin) {
    super(context);
    this.timers = timers;
    this.steps = steps;
    this.agent = agent;
    this.backoff = steps.backoff();
    this.waitReporter = new WaitReporter(timers, agent, steps.statuses(), steps.waitReportDelay());
    this.record = TaskRecord.of(stored);
    this.unsaved = origin != Origin.DISK;
    this.confirmed = origin != Origin.DISK;
    this.stateOnDisk = unsaved ? TaskState.NEW : record.state();
    // Tell the tracker of running containers that newly assigned tasks may have to wait for.
    if (confirmed) {
      steps.earlierContainers().onAssigned(record.task());
    }
  }

  /** Whether the task was assigned since the Skep daemon started, or stored by an earlier run. */
  enum Origin {
    MANAGERS,
    DISK
  }

  static Behavior<TaskMessage> create(
      TaskSteps steps, ActorRef<AgentMessage> agent, StoredTask stored, Origin origin) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers -> {
                  TaskController controller =
                      new TaskController(context, timers, steps, agent, stored, origin);
                  controller.advance();
                  return controller;
                }));
  }

  @Override
  public Receive<TaskMessage> createReceive() {
    return newReceiveBuilder()
        .onMessage(Assign.class, this::onAssign)
        .onMessage(Signal.class, this::onSignal)
        .onMessage(ReportStored.class, this::onReported)
        .onMessage(Persisted.class, this::onPersisted)
        .onMessage(Pulled.class, this::onPulled)
        .onMessage(Blocked.class, this::onBlocked)
        .onMessage(StepOverdue.class, _ -> onOverdue())
        .onMessage(StepDone.class, this::onStepDone)
        .onMessage(StepFailed.class, this::onStepFailed)
        .build();
  }

  private Behavior<TaskMessage> onAssign(Assign message) {
    TaskState previous = record.task().desired();
    record = record.withAssignment(message.task());
    TaskState desired = record.task().desired();
    confirmed = true;
    if (!deleted) {
      steps.earlierContainers().onAssigned(record.task());
      record
          // those that the managers lost, as after a restore from backup
          .lostReports(message.task())
          // false: not transient, so it is sent at once
          .forEach(report -> agent.tell(new AgentEvent.TaskReported(report, false)));
    }
    if (SecretDriverStatus.failure(message.task()).isPresent()) {
      currentPull.cancel(false);
    }
    // Retry a start that waited for secret values ("payloads") from driver plugins. If secret files
    // are being restored, an INSPECT signal follows.
    needsInspect |=
        SecretDriverStatus.failure(message.task()).isPresent()
            || !message.task().dependencies().payloads().isEmpty();
    if (desired == previous) {
      advance();
      return this;
    }
    unsaved = true;
    if (desired.compareTo(TaskState.SHUTDOWN) >= 0) {
      cancel();
    }
    return advanceNow();
  }

  private Behavior<TaskMessage> onSignal(Signal signal) {
    switch (signal) {
      case INSPECT, RETRY -> {}
      case RUNNING, ABSENT -> {
        // A user has restarted or removed the container after the task had ended.
        if (record.state().isTerminal() && !busy && !deleted) {
          runStep(steps.cleanUpAfterEnd(record.task(), signal));
        }
        return signal == Signal.RUNNING ? this : advanceNow();
      }
      case STARTED -> {
        // If "docker restart" ended the task, its successor waits for this container to stop.
        Ending ending = record.status().ending(); // what terminated the container
        if (ending != null && ending.hasExternalCause()) {
          return onSignal(Signal.RUNNING);
        }
      }
      case SECRET_DRIVERS_SLOW -> {
        if (!busy && !deleted && SecretDriverStatus.arePending(record.task())) {
          record = waitReporter.reportNow(record, WaitMessages.SECRET_DRIVERS);
        }
        return this;
      }
      case DELETE -> {
        deleted = true;
        steps.earlierContainers().onAssigned(record.task().withDesired(TaskState.REMOVE));
        cancel();
      }
      case REMOVED -> {
        agent.tell(new AgentEvent.TaskRemoved(id()));
        return Behaviors.stopped();
      }
    }
    return advanceNow();
  }

  private void cancel() {
    cancelled.set(true);
    currentPull.cancel(false);
  }

  private Behavior<TaskMessage> advanceNow() {
    needsInspect = true;
    backingOff = false;
    timers.cancel(Signal.RETRY);
    advance();
    return this;
  }

  /** Starts the next step, unless one is in progress or a retry is scheduled. */
  private void advance() {
    waitReporter.setStep(awaitedStep());
    if (busy || backingOff) {
      return;
    }
    AssignedTask task = record.task();
    if (deleted) {
      runStep(steps.remove(task));
    } else if (unsaved) {
      persist(List.of());
    } else {
      switch (plan()) {
        case TaskPlan.Idle idle -> {}
        case TaskPlan.EnterState enter -> enterStates(enter);
        case TaskPlan.Start _, TaskPlan.Inspect _
            when stoppingUnhealthy || record.status().isUnhealthy() ->
            stopUnhealthy();
        // until the managers assign it again
        case TaskPlan.Prepare _, TaskPlan.Start _ when !confirmed -> {}
        case TaskPlan.Prepare _, TaskPlan.Start _ when record.state().isAfter(stateOnDisk) ->
            awaitDisk();
        case TaskPlan.Prepare prepare
            when (needsInspect || !pullFinished) && !record.awaitsCredentials() ->
            prepare(task);
        // awaitsCredentials, awaitsSecrets: a daemon restart lost them; the managers resend them.
        case TaskPlan.Prepare prepare -> {}
        case TaskPlan.Start start when needsInspect && !record.awaitsSecrets() ->
            runStep(steps.start(task, record.status(), cancelled::get));
        case TaskPlan.Inspect inspect when needsInspect ->
            runStep(steps.inspect(task, record.status()));
        case TaskPlan.Start start -> {}
        case TaskPlan.Inspect inspect -> {}
        case TaskPlan.ShutDown shutDown -> runStep(steps.shutDown(task));
      }
    }
  }

  /** Reports that the task waits for the disk, and retries the write after a delay. */
  private void awaitDisk() {
    record =
        waitReporter.reportNow(record, diskError.map(TaskStatus.AWAITS_DISK::concat).orElse(""));
    unsaved = true;
    retryLater();
  }

  private void retryLater() {
    needsInspect = true;
    backingOff = true;
    timers.startSingleTimer(Signal.RETRY, Signal.RETRY, backoff.next());
  }

  /** Returns the step that the managers are waiting for; Idle once the task is deleted or ended. */
  private TaskPlan awaitedStep() {
    if (deleted || record.state().isTerminal()) {
      return new TaskPlan.Idle();
    }
    return stoppingUnhealthy ? new TaskPlan.ShutDown() : plan();
  }

  private Behavior<TaskMessage> onOverdue() {
    record = waitReporter.reportOverdue(record, pullFinished);
    return this;
  }

  private TaskPlan plan() {
    return TaskPlan.next(record.task().desired(), record.state());
  }

  private TaskId id() {
    return record.task().id();
  }

  private void enterStates(TaskPlan.EnterState first) {
    Optional<String> invalidReason = TaskValidation.validate(record.task());
    if (invalidReason.isPresent()) {
      persist(List.of(steps.statuses().invalidSpec(invalidReason.get())));
      return;
    }
    List<TaskStatus> entered = new ArrayList<>();
    ContainerStatus container = record.status().containerStatus();
    TaskPlan plan = first;
    while (plan instanceof TaskPlan.EnterState(TaskState state, String message)) {
      entered.add(steps.statuses().entered(state, message, container));
      plan = TaskPlan.next(record.task().desired(), state);
    }
    needsInspect = true;
    persist(entered);
  }

  private void prepare(AssignedTask task) {
    if (pullFinished && SecretDriverStatus.arePending(task)) {
      waitReporter.setReason(WaitMessages.SECRET_DRIVERS);
      if (record.status().err() == null && !timers.isTimerActive(Signal.SECRET_DRIVERS_SLOW)) {
        timers.startSingleTimer(Signal.SECRET_DRIVERS_SLOW, Duration.ofSeconds(3));
      }
      return;
    }
    if (pullFinished || SecretDriverStatus.failure(task).isPresent()) {
      if (lastError.isEmpty()) {
        waitReporter.clearReason();
      }
      runStep(steps.create(task, cancelled::get));
    } else {
      CompletableFuture<TaskMessage> pull = steps.pull(task);
      currentPull = pull;
      runStep(pull);
    }
  }

  private void runStep(CompletableFuture<TaskMessage> step) {
    pipeResult(step);
    needsInspect = false;
  }

  private void persist(List<TaskStatus> statuses) {
    List<TaskReport> reports = record.newReports(statuses);
    unsaved = false;
    pipeResult(steps.write(record.withReports(reports).toStoredTask(), reports));
  }

  private void pipeResult(CompletableFuture<TaskMessage> work) {
    busy = true;
    getContext()
        .pipeToSelf(
            work,
            (done, failure) -> failure == null ? done : new StepFailed(Failures.unwrap(failure)));
  }

  private Behavior<TaskMessage> onPersisted(Persisted message) {
    busy = false;
    record = record.withReports(message.reports());
    boolean wasWaitingForDisk = diskError.isPresent() && record.state().isAfter(stateOnDisk);
    diskError = message.error();
    if (diskError.isEmpty()) {
      if (wasWaitingForDisk) {
        waitReporter.clearReason();
      }
      stateOnDisk = record.state();
      backoff.reset();
    }
    for (TaskReport report : message.reports()) {
      agent.tell(new AgentEvent.TaskReported(report, report.isTransient(record.task().desired())));
      LOG.debug("task {} is {}", id(), report.status().state());
    }
    advance();
    return this;
  }

  private Behavior<TaskMessage> onReported(ReportStored message) {
    record = record.withoutReport(message.report());
    return this;
  }

  private Behavior<TaskMessage> onPulled(Pulled message) {
    // A failed pull is no error yet: the image may be on the node. If not, the create step fails.
    pullError = message.error();
    waitReporter.clearReason();
    busy = false;
    pullFinished = true;
    needsInspect = true;
    advance();
    return this;
  }

  private Behavior<TaskMessage> onStepDone(StepDone message) {
    busy = false;
    backoff.reset();
    lastError = "";
    StepResult result = message.result();
    List<TaskStatus> statuses = result.statuses().stream().map(this::withPullError).toList();
    if (!cancelled.get()) {
      waitReporter.setReason(result.waitReason());
    }
    if (result.unhealthy()
        && record.status().runsHealthily()
        && TaskWork.usesOverlay(record.task())) {
      // Report before stopping the container, so that other tasks get the new connections.
      persist(List.of(steps.statuses().waiting(record.status(), TaskStatus.UNHEALTHY)));
    } else if (result.unhealthy()) {
      stopUnhealthy();
    } else if (record.newReports(statuses).isEmpty()) {
      advance();
    } else {
      persist(statuses);
    }
    return this;
  }

  private void stopUnhealthy() {
    stoppingUnhealthy = true;
    waitReporter.setStep(awaitedStep());
    runStep(steps.stopUnhealthy(record.task(), record.status()));
  }

  private TaskStatus withPullError(TaskStatus status) {
    return pullError
        .map(
            error -> steps.statuses().afterFailedPull(status, TaskWork.image(record.task()), error))
        .orElse(status);
  }

  private Behavior<TaskMessage> onBlocked(Blocked message) {
    busy = false;
    if (cancelled.get()) {
      return advanceNow();
    }
    record = waitReporter.reportNow(record, message.reason());
    retryLater();
    return this;
  }

  private Behavior<TaskMessage> onStepFailed(StepFailed message) {
    busy = false;
    if (message.cause() instanceof CancellationException) {
      advance();
      return this;
    }
    Throwable failure = message.cause();
    String error = failure instanceof EngineException e ? e.message() : String.valueOf(failure);
    if (!error.equals(lastError)) {
      if (failure instanceof EngineException) {
        LOG.warn("task {}: will retry: {}", id(), error);
      } else {
        LOG.error("task {}: will retry", id(), failure);
      }
    }
    lastError = error;
    if (cancelled.get()) {
      steps.earlierContainers().recordStopError(id(), error);
    }
    if (error.startsWith(TaskStatus.AWAITS_NETWORKS)) {
      record = waitReporter.reportNow(record, error);
    } else {
      waitReporter.recordFailure(record, pullFinished, error);
    }
    retryLater();
    return this;
  }
}
