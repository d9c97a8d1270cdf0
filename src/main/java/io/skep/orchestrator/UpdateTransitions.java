package io.skep.orchestrator;

import io.skep.entity.service.AutomatedSpecs;
import io.skep.entity.service.ServiceCommand;
import io.skep.entity.service.ServiceCommand.RollBackFailedUpdate;
import io.skep.entity.service.ServiceCommand.SetUpdateStatus;
import io.skep.model.Rejection;
import io.skep.model.spec.FailureAction;
import io.skep.model.spec.UpdateConfig;
import io.skep.model.spec.UpdateState;
import io.skep.model.spec.UpdateStatus;
import io.skep.state.RollbackCredentials;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Plans the changes of a rolling update's status: its start, its failure and its completion. */
record UpdateTransitions(
    ServiceContext context,
    @Nullable UpdateStatus status,
    UpdateConfig config,
    UpdateTimeout timeout) {
  /**
   * The minimum duration of a rollback, even one that replaces no task. A {@code docker service
   * update} that finds the old tasks running reports a rollback only if it sees {@code
   * rollback_started}.
   */
  private static final Duration MIN_ROLLBACK_TIME = Duration.ofSeconds(2);

  boolean isState(UpdateState state) {
    return status != null && state.is(status.state());
  }

  void begin() {
    setStatus(
        new UpdateStatus(UpdateState.UPDATING, context.now(), null, UpdateStatus.IN_PROGRESS),
        context.desiredStateIndex());
  }

  /** Pauses or rolls back the update, because this task has ended early or timed out. */
  void fail(SlotTask task, boolean endedEarly) {
    addCommand(
        failureCommand(
            endedEarly
                ? "failure or early termination of task " + task.id()
                : timeout.timeoutMessage(task)),
        task.versioned().index());
  }

  ServiceCommand failureCommand(String reason) {
    boolean isActionRollback = FailureAction.ROLLBACK.is(config.failureAction());
    boolean rollingBack = isState(UpdateState.ROLLBACK_STARTED);
    boolean wantsRollback =
        isActionRollback
            && !rollingBack
            && AutomatedSpecs.rollbackTarget(context.service()) != null;
    Optional<Rejection> rejection = wantsRollback ? context.rollbackRejection() : Optional.empty();
    boolean canRollBack = wantsRollback && rejection.isEmpty();
    String outcome = canRollBack ? "update rolled back" : "update paused";
    String summary = isActionRollback && rollingBack ? "rollback paused" : outcome;
    String message =
        summary
            + " due to "
            + reason
            + rejection.map(cause -> "; it cannot be rolled back: " + cause.message()).orElse("");
    UpdateState state =
        rollingBack
            ? UpdateState.ROLLBACK_PAUSED
            : canRollBack ? UpdateState.ROLLBACK_STARTED : UpdateState.PAUSED;
    Instant start = status == null ? null : status.startedAt();
    UpdateStatus next = new UpdateStatus(state, start, null, message);
    long revision = context.service().revision();
    return canRollBack
        ? new RollBackFailedUpdate(
            revision, next, RollbackCredentials.keepsRegistryAuth(context.view(), context.id()))
        : new SetUpdateStatus(revision, next);
  }

  /** Completes the update after the monitor period. Each replica must be updated or timed out. */
  void complete(List<SlotTask> tasksOfUpdate) {
    boolean rollingBack = isState(UpdateState.ROLLBACK_STARTED);
    // If the clock was set back, the service's updatedAt is in the future and must delay nothing.
    Instant rollbackStart = context.service().updatedAt();
    Instant completeAt =
        rollingBack && !rollbackStart.isAfter(context.now())
            ? rollbackStart.plus(MIN_ROLLBACK_TIME)
            : Instant.MIN;
    for (SlotTask task : tasksOfUpdate) {
      Instant settledAt =
          timeout.hasTimedOut(task)
              ? timeout.deadlineOf(task).orElse(null)
              : UpdateParallelism.ranOrStoppedAt(task);
      if (settledAt == null) {
        return;
      }
      Instant monitorEnd = settledAt.plusNanos(config.delay()).plus(config.monitorOrDefault());
      completeAt = monitorEnd.isAfter(completeAt) ? monitorEnd : completeAt;
    }
    if (!context.isDueElseSchedule(completeAt)) {
      return;
    }
    setStatus(
        new UpdateStatus(
            rollingBack ? UpdateState.ROLLBACK_COMPLETED : UpdateState.COMPLETED,
            status == null ? null : status.startedAt(),
            context.now(),
            rollingBack
                ? "rollback completed" + CanaryOutcome.failureReasonSuffix(status)
                : "update completed"),
        context.desiredStateIndex());
  }

  private void setStatus(UpdateStatus next, long causeIndex) {
    addCommand(new SetUpdateStatus(context.service().revision(), next), causeIndex);
  }

  /** Plans a command; {@code causeIndex} is the log index of the event that caused it. */
  private void addCommand(ServiceCommand command, long causeIndex) {
    context.plan().add(new PlannedCommand.ToService(context.id(), command, causeIndex));
  }
}
