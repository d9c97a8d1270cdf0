package io.skep.diagnosis.verdict;

import io.skep.diagnosis.verdict.HealthVerdict.State;
import io.skep.diagnosis.verdict.SlotVerdicts.Phase;
import io.skep.diagnosis.verdict.SlotVerdicts.SlotResult;
import io.skep.entity.node.Node;
import io.skep.entity.service.Service;
import io.skep.entity.task.Task;
import io.skep.model.NodeId;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.spec.ReplicatedJob;
import io.skep.model.spec.Schedule;
import io.skep.model.spec.ServiceMode;
import io.skep.model.spec.TaskSpec;
import io.skep.model.spec.UpdateState;
import io.skep.model.spec.UpdateStatus;
import io.skep.orchestrator.Eligibility;
import io.skep.orchestrator.SpecDrift;
import io.skep.orchestrator.UnstoppedTasks;
import io.skep.state.BlockedNodes;
import io.skep.state.SlotHistory;
import io.skep.state.SwarmView;
import io.skep.state.TaskWaits;
import io.skep.state.Versioned;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Derives a service's health verdict from those of its slots (replicas) and from its update status.
 * Slot phases are ordered worst first; an idle slot has completed, or runs periodically. Canaries
 * are a few tasks that try out a new spec, until they are promoted.
 */
final class ServiceEvaluator {
  /** How long a service counts as degraded after a failed update was rolled back. */
  private static final Duration DEGRADED_AFTER_ROLLBACK = Duration.ofHours(1);

  private final SwarmView view;
  private final BlockedNodes nodeConditions;
  private final ServiceId id;
  private final Service service;
  private final ServiceMode mode;
  private final Deadlines deadlines; // notes when the verdict may change by itself
  private final boolean isJob;
  private final boolean isGlobal;

  ServiceEvaluator(SwarmView view, ServiceId id, Instant now) {
    this.view = view;
    this.nodeConditions = new BlockedNodes(view);
    this.id = id;
    this.service = view.service(id).orElseThrow().value();
    this.mode =
        Objects.requireNonNullElse(service.spec().mode(), new ServiceMode(null, null, null, null));
    this.deadlines = new Deadlines(now);
    this.isJob = service.spec().runsToCompletion();
    this.isGlobal = service.spec().isGlobal();
  }

  ServiceHealth evaluate() {
    if (service.runsNoTasks()) {
      return new ServiceHealth(ofInactive(), 0, 0, 0, deadlines.nextDeadline());
    }
    List<SlotHistory> slots =
        SlotHistory.of(view, id, this::isEvaluated).stream()
            .filter(slot -> !isGlobal || isOnEligibleNode(slot))
            .toList();
    SlotVerdicts verdicts = new SlotVerdicts(view, service, deadlines);
    List<SlotResult> results = slots.stream().map(verdicts::evaluate).toList();
    long desired = desired(slots);
    long running = count(results, SlotResult::runs);
    long completed = count(results, each -> each.phase() == Phase.COMPLETED);
    HealthVerdict verdict =
        desired == 0
            ? ofNoDesiredTasks()
            : worstFault(results, desired)
                .map(this::notePausedUpdate)
                .orElseGet(
                    () ->
                        withWait(
                            isJob
                                ? ofJob(completed, desired)
                                : ofService(slots, results, running, desired),
                            results));
    return new ServiceHealth(verdict, running, desired, completed, deadlines.nextDeadline());
  }

  /** For a service that is stopped, awaits its first run, or must not rerun after a rollback. */
  private HealthVerdict ofInactive() {
    if (service.isStopped()) {
      return UnstoppedTasks.of(view, id)
          .describe()
          .map(text -> new HealthVerdict(State.CHANGING, "stopping", text))
          .orElseGet(() -> new HealthVerdict(State.IDLE, HealthVerdict.STOPPED, "it is stopped"));
    }
    return service.awaitsFirstDueRun()
        ? new HealthVerdict(State.IDLE, "job-scheduled", "it waits for its next run")
        : new HealthVerdict(
            State.IDLE,
            "taken-back",
            "a deployment was rolled back, and the "
                + (isJob ? "job" : "service")
                + " has not run since");
  }

  Optional<HealthVerdict> faultOfSlot(TaskId current) {
    SlotVerdicts verdicts = new SlotVerdicts(view, service, deadlines);
    return SlotHistory.of(view, id, this::isEvaluated).stream()
        .filter(
            slot -> slot.current().id().equals(current) && (!isGlobal || isOnEligibleNode(slot)))
        .findFirst()
        .flatMap(slot -> worstFault(List.of(verdicts.evaluate(slot)), 1));
  }

  /** Excludes a job's earlier runs, and canaries, which would hide the old tasks' faults. */
  private boolean isEvaluated(Task task) {
    return isJob ? task.revision() == service.revision() : !service.isCanary(task.revision());
  }

  /**
   * Whether a global service should have a task on the slot's node, or a global job had its run
   * there. A task "counts as an attempt" if it ended in a way that the restart policy counts.
   */
  private boolean isOnEligibleNode(SlotHistory slot) {
    Task task = slot.current().task();
    if (isJob && task.countsAsAttempt() && task.outcome().countsAsJobRun()) {
      return true;
    }
    NodeId node = slot.slot().node();
    return node != null
        && view.node(node)
            .map(Versioned::value)
            .filter(entry -> mayHaveTask(node, entry))
            .filter(entry -> acceptsTasks(entry) || task.isRunnable() || task.countsAsAttempt())
            .isPresent();
  }

  private boolean acceptsTasks(Node node) {
    return node.isActive() && nodeConditions.blockingCondition(node, service.spec()).isEmpty();
  }

  private boolean mayHaveTask(NodeId nodeId, Node node) {
    TaskSpec template = service.spec().taskTemplate();
    return !node.isDown()
        && !node.isLeaving()
        && !node.isDrained()
        && Eligibility.meetsConstraints(
            nodeId, node, template == null ? null : template.placement());
  }

  private long desired(List<SlotHistory> slots) {
    if (!isGlobal) {
      ReplicatedJob run = mode.replicatedJob();
      if (run == null) {
        return service.withoutCanaries().spec().replicas().orElse(1L);
      }
      long concurrent = Math.max(1, Objects.requireNonNullElse(run.maxConcurrent(), 1L));
      return Objects.requireNonNullElse(run.totalCompletions(), concurrent);
    }
    Set<NodeId> nodes = new HashSet<>();
    slots.forEach(slot -> nodes.add(Objects.requireNonNull(slot.slot().node())));
    view.nodes()
        .forEach(
            (nodeId, entry) -> {
              Node node = entry.value();
              if (acceptsTasks(node) && (!isJob || node.isReady()) && mayHaveTask(nodeId, node)) {
                nodes.add(nodeId);
              }
            });
    return nodes.size();
  }

  private HealthVerdict ofNoDesiredTasks() {
    return isGlobal
        ? new HealthVerdict(
            State.FAILING,
            "no-node",
            ConstraintMatches.of(view, service.spec().taskTemplate())
                .describeUnmet()
                .orElse("no node is ready and active"))
        : new HealthVerdict(State.IDLE, "scaled-to-zero", "it is scaled to 0");
  }

  /** Reports the worst slot, if it has a fault. A broken slot needs someone to intervene. */
  private Optional<HealthVerdict> worstFault(List<SlotResult> results, long desired) {
    long faults = count(results, each -> each.phase().isFault());
    boolean serves = results.stream().anyMatch(SlotResult::runsSteadily);
    return results.stream()
        .min(Comparator.comparing(SlotResult::phase))
        .filter(worst -> worst.phase().isFault())
        .map(
            worst -> {
              boolean failed = isJob && worst.phase() == Phase.GAVE_UP;
              return new HealthVerdict(
                  failed || (worst.phase().isBroken() && !serves) ? State.FAILING : State.DEGRADED,
                  failed ? "job-failed" : worst.phase().code(),
                  worst.reason().get()
                      + (desired > 1
                          ? " (%d of %d tasks affected)".formatted(faults, desired)
                          : ""),
                  worst.task());
            });
  }

  /** Adds what a task waits for. Waiting is not a fault until the task counts as stuck. */
  private HealthVerdict withWait(HealthVerdict verdict, List<SlotResult> results) {
    return results.stream()
        .filter(
            each -> each.phase() == Phase.WAITING_FOR_VOLUME && verdict.state() == State.CHANGING)
        .findFirst()
        .map(
            each ->
                new HealthVerdict(
                    State.CHANGING,
                    each.phase().code(),
                    each.reason().get() + "; " + verdict.reason(),
                    each.task()))
        .or(() -> withOverdueTask(verdict))
        .orElse(verdict);
  }

  private Optional<HealthVerdict> withOverdueTask(HealthVerdict verdict) {
    return view.tasksOf(id).stream()
        .filter(
            each -> {
              Task task = view.task(each).orElseThrow().value();
              boolean isStarting =
                  verdict.state() == State.CHANGING
                      && task.isRunnable()
                      && TaskWaits.isWaiting(task);
              return (isStarting || TaskWaits.isStopping(view, task))
                  && deadlines.hasPassed(TaskWaits.overdueAt(task));
            })
        .min(Comparator.naturalOrder())
        .map(
            each -> {
              Task task = view.task(each).orElseThrow().value();
              String wait =
                  task.slotName()
                      + (task.isRunnable() ? " has not started: " : " has not stopped: ")
                      + TaskWaits.overdueReason(view, task, deadlines.now()).orElse("");
              return new HealthVerdict(
                  verdict.state(), verdict.code(), verdict.reason() + "; " + wait, each);
            });
  }

  private HealthVerdict notePausedUpdate(HealthVerdict fault) {
    return service.hasPausedUpdate() && !isJob
        ? new HealthVerdict(
            fault.state(), fault.code(), fault.reason() + "; the update is paused", fault.task())
        : fault;
  }

  private HealthVerdict ofService(
      List<SlotHistory> slots, List<SlotResult> results, long running, long desired) {
    String tasks = running + " of " + desired + (desired == 1 ? " task runs" : " tasks run");
    UpdateStatus update = service.updateStatus();
    // An expected exit pauses an update too, which is no fault once all tasks are up to date.
    boolean isHarmlessPause =
        service.hasPausedUpdate()
            && !results.isEmpty()
            && results.stream().allMatch(each -> each.phase().isIdle())
            && slots.stream()
                .noneMatch(slot -> SpecDrift.isOutdated(view, service, slot.current().task()));
    if (update != null && !service.hasNoOpenUpdate() && !isHarmlessPause) {
      String message = update.message() == null ? "update" : update.displayMessage();
      return service.hasPausedUpdate()
          ? ofFailedUpdate("update-paused", update, message, tasks)
          : isAutomaticRollback(update)
              ? ofFailedUpdate("rolled-back", update, message, tasks)
              : new HealthVerdict(
                  State.CHANGING,
                  service.awaitsPromotion() ? "canaries" : "updating",
                  message + "; " + tasks);
    }
    Instant completed = update == null ? null : update.completedAt();
    if (update != null
        && completed != null
        && isAutomaticRollback(update)
        && !deadlines.hasPassed(completed.plus(DEGRADED_AFTER_ROLLBACK))) {
      return ofFailedUpdate(
          "rolled-back", update, "an update has failed and was rolled back", tasks);
    }
    if (results.size() < desired
        && !isGlobal
        && deadlines.hasPassed(service.updatedAt().plus(SlotVerdicts.START_TIMEOUT))) {
      return new HealthVerdict(
          running == 0 ? State.FAILING : State.DEGRADED,
          "stuck",
          tasks + ", and no more are created: run \"skep health\" on the leader");
    }
    if (results.size() < desired
        || count(
                results,
                each -> each.phase() == Phase.STARTING || each.phase() == Phase.WAITING_FOR_VOLUME)
            > 0) {
      return new HealthVerdict(State.CHANGING, "starting", tasks);
    }
    SlotResult worst = Collections.min(results, Comparator.comparing(SlotResult::phase));
    return worst.phase() == Phase.RUNNING
        ? new HealthVerdict(State.HEALTHY, "running", tasks)
        : new HealthVerdict(State.IDLE, worst.phase().code(), worst.reason().get(), worst.task());
  }

  /** Adds the failed task's error, because Docker's message has at most the task's ID. */
  private HealthVerdict ofFailedUpdate(
      String code, UpdateStatus update, String message, String tasks) {
    Instant start = Objects.requireNonNullElse(update.startedAt(), Instant.MAX);
    Function<TaskId, Task> task = each -> view.task(each).orElseThrow().value();
    Optional<TaskId> failed =
        view.tasksOf(id).stream()
            .filter(each -> task.apply(each).hasFailed(service.spec()))
            .filter(
                each ->
                    message.contains(each.value())
                        || (isAutomaticRollback(update)
                            && !task.apply(each).createdAt().isBefore(start)
                            && !task.apply(each).spec().equals(service.spec().taskTemplate())))
            .min(Comparator.comparingLong(each -> view.task(each).orElseThrow().createdIndex()));
    String cause =
        failed
            .map(task)
            .map(SlotVerdicts::describeEnd)
            .filter(why -> !message.contains(why))
            .map(why -> ": " + why)
            .orElse("");
    return new HealthVerdict(
        State.DEGRADED, code, message + cause + "; " + tasks, failed.orElse(null));
  }

  /** Whether the rollback was automatic; a manual one leaves a previous spec behind. */
  private boolean isAutomaticRollback(UpdateStatus update) {
    return service.previousSpec() == null
        && (UpdateState.ROLLBACK_STARTED.is(update.state())
            || UpdateState.ROLLBACK_COMPLETED.is(update.state()));
  }

  private HealthVerdict ofJob(long completed, long desired) {
    String tasks =
        completed + " of " + desired + (desired == 1 ? " task" : " tasks") + " completed";
    if (completed < desired) {
      return failureOfLastRun()
          .map(
              last ->
                  new HealthVerdict(
                      State.DEGRADED,
                      "job-running",
                      tasks
                          + "; the run before has failed: "
                          + SlotVerdicts.describeEnd(last.task()),
                      last.id()))
          .orElseGet(() -> new HealthVerdict(State.CHANGING, "job-running", tasks));
    }
    return Schedule.isSetOn(service.spec())
        ? new HealthVerdict(State.IDLE, "job-scheduled", tasks + "; it waits for its next run")
        : new HealthVerdict(State.IDLE, "job-completed", tasks);
  }

  /** Finds a failure in the previous run, so that a failing job is degraded as it reruns. */
  private Optional<SlotHistory.Entry> failureOfLastRun() {
    return SlotHistory.of(view, id, task -> task.revision() == service.revision() - 1).stream()
        .map(slot -> slot.tasks().getLast())
        .filter(last -> last.task().hasFailed(service.spec()))
        .filter(last -> last.task().spec().equals(service.spec().taskTemplate()))
        .findFirst();
  }

  private static long count(List<SlotResult> results, Predicate<SlotResult> predicate) {
    return results.stream().filter(predicate).count();
  }
}
