package io.skep.orchestrator;

import io.skep.entity.service.AutomatedSpecs;
import io.skep.entity.service.ServiceCommand;
import io.skep.entity.service.ServiceCommand.FallBackService;
import io.skep.entity.service.ServiceCommand.SetUpdateStatus;
import io.skep.model.Rejection;
import io.skep.model.spec.FailureAction;
import io.skep.model.spec.UpdateConfig;
import io.skep.model.spec.UpdateState;
import io.skep.model.spec.UpdateStatus;
import io.skep.state.RollbackLogin;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Plans the changes of a rolling update's status: its start, its failure and its completion. */
record UpdateTransitions(
    ServiceContext service,
    @Nullable UpdateStatus status,
    UpdateConfig config,
    UpdateTimeout limit) {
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
    set(
        new UpdateStatus(UpdateState.UPDATING, service.now(), null, UpdateStatus.IN_PROGRESS),
        service.desiredIndex());
  }

  /** Pauses or rolls back the update, because this task has ended early or timed out. */
  void fail(SlotTask task, boolean endedEarly) {
    order(
        failure(
            endedEarly ? "failure or early termination of task " + task.id() : limit.reason(task)),
        task.entry().index());
  }

  /** Returns the command that pauses the update or rolls it back. */
  ServiceCommand failure(String reason) {
    boolean rollBack = FailureAction.ROLLBACK.is(config.failureAction());
    boolean rollingBack = isState(UpdateState.ROLLBACK_STARTED);
    boolean fallsBack =
        rollBack && !rollingBack && AutomatedSpecs.fallback(service.service()) != null;
    Optional<Rejection> obstacle = fallsBack ? service.againstPrevious() : Optional.empty();
    boolean canFallBack = fallsBack && obstacle.isEmpty();
    String what = canFallBack ? "update rolled back" : "update paused";
    String words = rollBack && rollingBack ? "rollback paused" : what;
    String message =
        words
            + " due to "
            + reason
            + obstacle.map(why -> "; it cannot be rolled back: " + why.message()).orElse("");
    UpdateState state =
        rollingBack
            ? UpdateState.ROLLBACK_PAUSED
            : canFallBack ? UpdateState.ROLLBACK_STARTED : UpdateState.PAUSED;
    Instant start = status == null ? null : status.startedAt();
    UpdateStatus next = new UpdateStatus(state, start, null, message);
    long revision = service.service().revision();
    return canFallBack
        ? new FallBackService(revision, next, RollbackLogin.stays(service.view(), service.id()))
        : new SetUpdateStatus(revision, next);
  }

  /** Completes the update after the monitor period. All slots must be up to date or timed out. */
  void complete(List<SlotTask> made) {
    boolean back = isState(UpdateState.ROLLBACK_STARTED);
    // If the clock was set back, the service's updatedAt is in the future and must delay nothing.
    Instant began = service.service().updatedAt();
    Instant until =
        back && !began.isAfter(service.now()) ? began.plus(MIN_ROLLBACK_TIME) : Instant.MIN;
    for (SlotTask task : made) {
      Instant up = limit.isOver(task) ? limit.end(task).orElse(null) : UpdateParallelism.upAt(task);
      if (up == null) {
        return;
      }
      Instant settled = up.plusNanos(config.delay()).plus(config.monitorOrDefault());
      until = settled.isAfter(until) ? settled : until;
    }
    if (!service.hasCome(until)) {
      return;
    }
    set(
        new UpdateStatus(
            back ? UpdateState.ROLLBACK_COMPLETED : UpdateState.COMPLETED,
            status == null ? null : status.startedAt(),
            service.now(),
            back ? "rollback completed" + CanaryOutcome.epilogue(status) : "update completed"),
        service.desiredIndex());
  }

  private void set(UpdateStatus next, long cause) {
    order(new SetUpdateStatus(service.service().revision(), next), cause);
  }

  private void order(ServiceCommand command, long cause) {
    service.draft().add(new PlannedCommand.ToService(service.id(), command, cause));
  }
}
