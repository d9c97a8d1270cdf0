package io.skep.agent;

import io.skep.agent.TaskMessage.Assign;
import io.skep.agent.TaskMessage.Blocked;
import io.skep.agent.TaskMessage.Done;
import io.skep.agent.TaskMessage.Overdue;
import io.skep.agent.TaskMessage.Persisted;
import io.skep.agent.TaskMessage.Pulled;
import io.skep.agent.TaskMessage.Reported;
import io.skep.agent.TaskMessage.Trouble;
import io.skep.agent.TaskMessage.Word;
import io.skep.agent.engine.EngineException;
import io.skep.agent.session.Backoff;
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
  private final TaskWait wait;
  private TaskRecord record;

  /** The desired state has changed and is not in the store yet. */
  private boolean unsaved;

  private TaskState onDisk;

  /** The error of the last write to the store; empty if it succeeded. */
  private Optional<String> diskError = Optional.empty();

  /** The managers have assigned the task since the daemon started. */
  private boolean confirmed;

  /** A step or a write is in progress. */
  private boolean busy;

  /** The container may have changed since it was last inspected. */
  private boolean due = true;

  /** A step failed, and its retry is scheduled. */
  private boolean pausing;

  /** The container is no longer desired. Read by steps that are queued for the engine. */
  private final AtomicBoolean dismissed = new AtomicBoolean();

  private boolean pulled;
  private Optional<String> pullError = Optional.empty();

  /** The error of the last step, so that a repeated error is logged once. */
  private String lastError = "";

  private boolean stoppingUnhealthy;
  private boolean dropped;
  private CompletableFuture<?> pulling = CompletableFuture.completedFuture(Word.LOOK);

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
    this.wait = new TaskWait(timers, agent, steps.statuses(), steps.patience());
    this.record = TaskRecord.of(stored);
    this.unsaved = origin != Origin.DISK;
    this.confirmed = origin != Origin.DISK;
    this.onDisk = unsaved ? TaskState.NEW : record.state();
    if (confirmed) {
      steps.earlier().assigned(record.task());
    }
  }

  enum Origin {
    /** The managers have assigned the task since the daemon started. */
    MANAGERS,
    /** An earlier run of the daemon stored the task. */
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
        .onMessage(Word.class, this::onWord)
        .onMessage(Reported.class, this::onReported)
        .onMessage(Persisted.class, this::onPersisted)
        .onMessage(Pulled.class, this::onPulled)
        .onMessage(Blocked.class, this::onBlocked)
        .onMessage(Overdue.class, _ -> onOverdue())
        .onMessage(Done.class, this::onDone)
        .onMessage(Trouble.class, this::onTrouble)
        .build();
  }

  private Behavior<TaskMessage> onAssign(Assign message) {
    TaskState before = record.task().desired();
    record = record.ordered(message.task());
    TaskState now = record.task().desired();
    confirmed = true;
    if (!dropped) {
      steps.earlier().assigned(record.task());
      record
          .lostBy(message.task())
          .forEach(report -> agent.tell(new AgentEvent.TaskReported(report, false)));
    }
    if (DriverValues.failure(message.task()).isPresent()) {
      pulling.cancel(false);
    }
    // Retry a start that waited for secret drivers. If secret files are being restored, an INSPECT
    // signal follows.
    due |=
        DriverValues.failure(message.task()).isPresent()
            || !message.task().met().payloads().isEmpty();
    if (now == before) {
      advance();
      return this;
    }
    unsaved = true;
    if (now.compareTo(TaskState.SHUTDOWN) >= 0) {
      dismiss();
    }
    return again();
  }

  private Behavior<TaskMessage> onWord(Word word) {
    switch (word) {
      case LOOK, RETRY -> {}
      case RUNS, ABSENT -> {
        // A user has restarted or removed the container after the task had ended.
        if (record.state().isTerminal() && !busy && !dropped) {
          step(steps.afterEnd(record.task(), word));
        }
        return word == Word.RUNS ? this : again();
      }
      case STARTED -> {
        // After docker restart, the task's successor waits for this container to stop.
        Ending ending = record.status().ending();
        if (ending != null && ending.cameFromOutside()) {
          return onWord(Word.RUNS);
        }
      }
      case SLOW_DRIVERS -> {
        if (!busy && !dropped && DriverValues.areAwaited(record.task())) {
          record = wait.sayAtOnce(record, WaitMessages.SECRET_DRIVERS);
        }
        return this;
      }
      case DROP -> {
        dropped = true;
        steps.earlier().assigned(record.task().desiring(TaskState.REMOVE));
        dismiss();
      }
      case REMOVED -> {
        agent.tell(new AgentEvent.TaskGone(id()));
        return Behaviors.stopped();
      }
    }
    return again();
  }

  private void dismiss() {
    dismissed.set(true);
    pulling.cancel(false);
  }

  private Behavior<TaskMessage> again() {
    due = true;
    pausing = false;
    timers.cancel(Word.RETRY);
    advance();
    return this;
  }

  /** Starts the next step, unless one is in progress or a retry is scheduled. */
  private void advance() {
    wait.at(awaited());
    if (busy || pausing) {
      return;
    }
    AssignedTask task = record.task();
    if (dropped) {
      step(steps.remove(task));
    } else if (unsaved) {
      write(List.of());
    } else {
      switch (plan()) {
        case TaskPlan.Rest rest -> {}
        case TaskPlan.Enter enter -> enter(enter);
        case TaskPlan.Start _, TaskPlan.Look _
            when stoppingUnhealthy || record.status().isUnhealthy() ->
            stopUnhealthy();
        case TaskPlan.Prepare _, TaskPlan.Start _ when !confirmed -> {}
        case TaskPlan.Prepare _, TaskPlan.Start _ when record.state().isAfter(onDisk) ->
            awaitDisk();
        case TaskPlan.Prepare prepare when (due || !pulled) && !record.awaitsAuth() ->
            prepare(task);
        case TaskPlan.Prepare prepare -> {}
        case TaskPlan.Start start when due && !record.awaitsPayloads() ->
            step(steps.start(task, record.status(), dismissed::get));
        case TaskPlan.Look look when due -> step(steps.look(task, record.status()));
        case TaskPlan.Start start -> {}
        case TaskPlan.Look look -> {}
        case TaskPlan.ShutDown shutDown -> step(steps.shutDown(task));
      }
    }
  }

  /** Reports that the task waits for the disk, and retries the write after a delay. */
  private void awaitDisk() {
    record = wait.sayAtOnce(record, diskError.map(TaskStatus.AWAITS_DISK::concat).orElse(""));
    unsaved = true;
    retryLater();
  }

  private void retryLater() {
    due = true;
    pausing = true;
    timers.startSingleTimer(Word.RETRY, Word.RETRY, backoff.next());
  }

  /** Returns the step that the managers are waiting for; none once the task is deleted or over. */
  private TaskPlan awaited() {
    if (dropped || record.state().isTerminal()) {
      return new TaskPlan.Rest();
    }
    return stoppingUnhealthy ? new TaskPlan.ShutDown() : plan();
  }

  private Behavior<TaskMessage> onOverdue() {
    record = wait.sayOverdue(record, pulled);
    return this;
  }

  private TaskPlan plan() {
    return TaskPlan.next(record.task().desired(), record.state());
  }

  private TaskId id() {
    return record.task().id();
  }

  private void enter(TaskPlan.Enter first) {
    Optional<String> refusal = TaskValidation.of(record.task());
    if (refusal.isPresent()) {
      write(List.of(steps.statuses().unresolvable(refusal.get())));
      return;
    }
    List<TaskStatus> entered = new ArrayList<>();
    ContainerStatus made = record.status().containerStatus();
    TaskPlan plan = first;
    while (plan instanceof TaskPlan.Enter(TaskState state, String message)) {
      entered.add(steps.statuses().entered(state, message, made));
      plan = TaskPlan.next(record.task().desired(), state);
    }
    due = true;
    write(entered);
  }

  private void prepare(AssignedTask task) {
    if (pulled && DriverValues.areAwaited(task)) {
      wait.because(WaitMessages.SECRET_DRIVERS);
      if (record.status().err() == null && !timers.isTimerActive(Word.SLOW_DRIVERS)) {
        timers.startSingleTimer(Word.SLOW_DRIVERS, Duration.ofSeconds(3));
      }
      return;
    }
    if (pulled || DriverValues.failure(task).isPresent()) {
      if (lastError.isEmpty()) {
        wait.over();
      }
      step(steps.create(task, dismissed::get));
    } else {
      CompletableFuture<TaskMessage> pull = steps.pull(task);
      pulling = pull;
      step(pull);
    }
  }

  private void step(CompletableFuture<TaskMessage> step) {
    begin(step);
    due = false;
  }

  private void write(List<TaskStatus> seen) {
    List<TaskReport> fresh = record.news(seen);
    unsaved = false;
    begin(steps.write(record.told(fresh).stored(), fresh));
  }

  private void begin(CompletableFuture<TaskMessage> work) {
    busy = true;
    getContext()
        .pipeToSelf(work, (done, why) -> why == null ? done : new Trouble(Failures.unwrap(why)));
  }

  private Behavior<TaskMessage> onPersisted(Persisted message) {
    busy = false;
    record = record.told(message.reports());
    boolean wasRefused = diskError.isPresent() && record.state().isAfter(onDisk);
    diskError = message.error();
    if (diskError.isEmpty()) {
      if (wasRefused) {
        wait.over();
      }
      onDisk = record.state();
      backoff.reset();
    }
    for (TaskReport report : message.reports()) {
      agent.tell(new AgentEvent.TaskReported(report, report.isPassing(record.task().desired())));
      LOG.debug("task {} is {}", id(), report.status().state());
    }
    advance();
    return this;
  }

  private Behavior<TaskMessage> onReported(Reported message) {
    record = record.without(message.report());
    return this;
  }

  private Behavior<TaskMessage> onPulled(Pulled message) {
    // A failed pull is no error yet: the image may be on the node. If not, the create step fails.
    pullError = message.trouble();
    wait.over();
    busy = false;
    pulled = true;
    due = true;
    advance();
    return this;
  }

  private Behavior<TaskMessage> onDone(Done message) {
    busy = false;
    backoff.reset();
    lastError = "";
    StepResult result = message.result();
    List<TaskStatus> seen = result.statuses().stream().map(this::withPullError).toList();
    if (!dismissed.get()) {
      wait.because(result.waitsFor());
    }
    if (result.unhealthy() && record.status().runsWell() && TaskWork.isConnected(record.task())) {
      // Report before stopping the container, so that other tasks get the new connections.
      write(List.of(steps.statuses().waiting(record.status(), TaskStatus.UNHEALTHY)));
    } else if (result.unhealthy()) {
      stopUnhealthy();
    } else if (record.news(seen).isEmpty()) {
      advance();
    } else {
      write(seen);
    }
    return this;
  }

  private void stopUnhealthy() {
    stoppingUnhealthy = true;
    wait.at(awaited());
    step(steps.stopUnhealthy(record.task(), record.status()));
  }

  private TaskStatus withPullError(TaskStatus status) {
    return pullError
        .map(
            error -> steps.statuses().afterFailedPull(status, TaskWork.image(record.task()), error))
        .orElse(status);
  }

  private Behavior<TaskMessage> onBlocked(Blocked message) {
    busy = false;
    if (dismissed.get()) {
      return again();
    }
    record = wait.sayAtOnce(record, message.reason());
    retryLater();
    return this;
  }

  private Behavior<TaskMessage> onTrouble(Trouble message) {
    busy = false;
    if (message.why() instanceof CancellationException) {
      advance();
      return this;
    }
    Throwable why = message.why();
    String error = why instanceof EngineException e ? e.words() : String.valueOf(why);
    if (!error.equals(lastError)) {
      if (why instanceof EngineException) {
        LOG.warn("task {}: will retry: {}", id(), error);
      } else {
        LOG.error("task {}: will retry", id(), why);
      }
    }
    lastError = error;
    if (dismissed.get()) {
      steps.earlier().stopFailed(id(), error);
    }
    if (error.startsWith(TaskStatus.AWAITS_NETWORKS)) {
      record = wait.sayAtOnce(record, error);
    } else {
      wait.failed(record, pulled, error);
    }
    retryLater();
    return this;
  }
}
