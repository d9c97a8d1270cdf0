package io.skep.entity.service;

import io.skep.model.Sealed;
import io.skep.model.spec.DataPolicy;
import io.skep.model.spec.LocalVolumes;
import io.skep.model.spec.Schedule;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.StoppedLabel;
import io.skep.model.spec.TaskSpec;
import io.skep.model.spec.UpdateConfig;
import io.skep.model.spec.UpdateOrder;
import io.skep.model.spec.UpdateState;
import io.skep.model.spec.UpdateStatus;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The state of a service.
 *
 * @param previousSpec never that of a stopped service, so that a rollback stops nothing
 * @param revision counts the changes of its spec, from 1; tasks contain the revision that they were
 *     created for
 * @param updatedAt when its revision or its update status last changed
 * @param removed whether it was removed
 * @param registryAuth the registry credentials for its image, null if none are needed
 * @param previousRegistryAuth the registry credentials of the previous spec
 * @param automation what automation remembers about it
 * @param canaries those of its present update; null if that has none
 */
public record Service(
    ServiceSpec spec,
    @Nullable ServiceSpec previousSpec,
    long revision,
    @Nullable UpdateStatus updateStatus,
    Instant createdAt,
    Instant updatedAt,
    boolean removed,
    @Nullable Sealed registryAuth,
    @Nullable Sealed previousRegistryAuth,
    AutomationState automation,
    @Nullable CanaryPhase canaries) {
  /** A service without canaries. */
  public Service(
      ServiceSpec spec,
      @Nullable ServiceSpec previousSpec,
      long revision,
      @Nullable UpdateStatus updateStatus,
      Instant createdAt,
      Instant updatedAt,
      boolean removed,
      @Nullable Sealed registryAuth,
      @Nullable Sealed previousRegistryAuth,
      AutomationState automation) {
    this(
        spec,
        previousSpec,
        revision,
        updateStatus,
        createdAt,
        updatedAt,
        removed,
        registryAuth,
        previousRegistryAuth,
        automation,
        null);
  }

  /** Returns the canaries unless they have been promoted. */
  public Optional<CanaryPhase> waitingCanaries() {
    return Optional.ofNullable(canaries).filter(phase -> phase.promotedAt() == null);
  }

  /** Whether only canaries may have the present spec. */
  public boolean awaitsPromotion() {
    return waitingCanaries().isPresent();
  }

  /** Whether a task of this revision is a canary that has not been promoted. */
  public boolean isCanary(long taskRevision) {
    return waitingCanaries().filter(phase -> taskRevision > phase.stable()).isPresent();
  }

  /** Returns the service as it is for all tasks but canaries; this one if none wait. */
  public Service stable() {
    if (canaries == null || previousSpec == null || !awaitsPromotion()) {
      return this;
    }
    return new Service(
        AutomatedSpecs.restored(this, previousSpec),
        null,
        canaries.stable(),
        null,
        createdAt,
        updatedAt,
        removed,
        previousRegistryAuth,
        null,
        automation);
  }

  /** Returns its schedule; empty if it has none that can be read. */
  public Optional<Schedule> schedule() {
    return automation.schedule(spec);
  }

  /** Returns the service with the note that Skep 0.2.0 has stored this schedule. */
  public Service withOlderSchedule(Schedule schedule) {
    return new Service(
        spec,
        previousSpec,
        revision,
        updateStatus,
        createdAt,
        updatedAt,
        removed,
        registryAuth,
        previousRegistryAuth,
        automation.withOlderSchedule(schedule),
        canaries);
  }

  /** The name; empty if the spec has none. */
  public String name() {
    String name = spec.name();
    return name == null ? "" : name;
  }

  /** Whether no update or rollback is under way or paused. Jobs have no rolling updates. */
  public boolean hasSettled() {
    return updateStatus == null
        || spec.runsToCompletion()
        || UpdateState.COMPLETED.is(updateStatus.state())
        || UpdateState.ROLLBACK_COMPLETED.is(updateStatus.state());
  }

  /** Returns the rollback config during a rollback, else the update config; null if not set. */
  public @Nullable UpdateConfig rolloutConfig() {
    if (spec.rollbackConfig() == null && isTakenBack()) {
      return spec.updateConfig(); // The way back must lose no more requests than the way there.
    }
    return isIn(UpdateState.ROLLBACK_STARTED) || isIn(UpdateState.ROLLBACK_PAUSED)
        ? spec.rollbackConfig()
        : spec.updateConfig();
  }

  /** Whether the present update or rollback has the order {@code start-first}. */
  public boolean asksToStartFirst() {
    UpdateConfig config = rolloutConfig();
    return config != null && UpdateOrder.START_FIRST.is(config.order());
  }

  /** Whether its labels rule out two tasks of a slot on its local volumes. */
  public boolean hasOneWriter() {
    TaskSpec task = spec.taskTemplate();
    return task != null
        && !LocalVolumes.of(task).isEmpty()
        && DataPolicy.isChosenNever(spec, DataPolicy.DEFAULT)
        && !DataPolicy.shares(spec);
  }

  /** Whether an update or rollback is paused. */
  public boolean hasPaused() {
    return isIn(UpdateState.PAUSED) || isIn(UpdateState.ROLLBACK_PAUSED);
  }

  /**
   * Whether its present revision gets no tasks. That holds while it is stopped, and if it has got
   * its spec back from a deployment and must not run for that: a job, or a service of Compose that
   * had ended.
   */
  public boolean rests() {
    if (isStopped() || awaitsFirstDueRun()) {
      return true;
    }
    return spec.runsToCompletion()
        ? isTakenBack()
        : hasMessage(UpdateStatus.HAD_COMPLETED) || hasMessage(UpdateStatus.HAD_FAILED);
  }

  /** Whether a user has stopped it. */
  public boolean isStopped() {
    return StoppedLabel.isOn(spec);
  }

  /** Whether it is a scheduled job that was just started, which is no reason for a run. */
  public boolean awaitsFirstDueRun() {
    return revision == automation.startedRevision() && Schedule.isAsked(spec);
  }

  private boolean isTakenBack() {
    return hasMessage(UpdateStatus.TAKEN_BACK);
  }

  /** Whether its update status has this message. */
  public boolean hasMessage(String message) {
    return updateStatus != null && message.equals(updateStatus.message());
  }

  boolean hasRolledBack() {
    return isIn(UpdateState.ROLLBACK_COMPLETED);
  }

  /** Whether a command of a client who has seen this revision overwrites nobody's change. */
  boolean follows(long seen) {
    Automatic last = automation.automatic();
    return seen == revision || (last != null && last.spares(seen));
  }

  private boolean isIn(UpdateState state) {
    return updateStatus != null && state.is(updateStatus.state());
  }
}
