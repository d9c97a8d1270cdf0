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
 * The state of a service. Canaries are new tasks that run beside the old ones until promoted.
 *
 * @param previousSpec the rollback target; never marked as stopped, so that a rollback stops
 *     nothing
 * @param revision counts the changes of its spec, from 1; each task records the one it is for
 * @param updatedAt when its revision or its update status last changed
 * @param registryAuth the encrypted registry credentials for its image, null if none are needed
 * @param automation the state of its schedule, autoscaling and image tracking
 * @param canaries the canary phase of the current update; null if it has none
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

  public Optional<CanaryPhase> unpromotedCanaries() {
    return Optional.ofNullable(canaries).filter(phase -> phase.promotedAt() == null);
  }

  /** Whether the current spec is limited to canaries until they are promoted. */
  public boolean awaitsPromotion() {
    return unpromotedCanaries().isPresent();
  }

  /** Whether a task is an unpromoted canary: newer than the last stable revision. */
  public boolean isCanary(long taskRevision) {
    return unpromotedCanaries().filter(phase -> taskRevision > phase.stable()).isPresent();
  }

  /** Returns the service as non-canary tasks see it; this one if no canaries await promotion. */
  public Service withoutCanaries() {
    if (canaries == null || previousSpec == null || !awaitsPromotion()) {
      return this;
    }
    return new Service(
        AutomatedSpecs.forRollback(this, previousSpec),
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

  /** Returns the cron schedule; empty if there is none or it cannot be parsed. */
  public Optional<Schedule> schedule() {
    return automation.schedule(spec);
  }

  /** Returns a copy that reads this schedule by the cron rules of Skep 0.2.0, which stored it. */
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

  public String name() {
    String name = spec.name();
    return name == null ? "" : name;
  }

  /** Whether no update or rollback is under way or paused. Jobs have no rolling updates. */
  public boolean hasNoOpenUpdate() {
    return updateStatus == null
        || spec.runsToCompletion()
        || UpdateState.COMPLETED.is(updateStatus.state())
        || UpdateState.ROLLBACK_COMPLETED.is(updateStatus.state());
  }

  /** Returns the rollback config during a rollback, else the update config; null if not set. */
  public @Nullable UpdateConfig rolloutConfig() {
    if (spec.rollbackConfig() == null && isTakenBack()) {
      return spec.updateConfig(); // A rollback must not drop more requests than the update did.
    }
    return hasUpdateState(UpdateState.ROLLBACK_STARTED)
            || hasUpdateState(UpdateState.ROLLBACK_PAUSED)
        ? spec.rollbackConfig()
        : spec.updateConfig();
  }

  public boolean startsFirst() {
    UpdateConfig config = rolloutConfig();
    return config != null && UpdateOrder.START_FIRST.is(config.order());
  }

  /** Whether its labels forbid two writers: its local volumes may never move or be shared. */
  public boolean forbidsTwoWriters() {
    TaskSpec task = spec.taskTemplate();
    return task != null
        && !LocalVolumes.writable(task).isEmpty()
        && DataPolicy.isExplicitlyNever(spec, DataPolicy.DEFAULT)
        && !DataPolicy.allowsSharing(spec);
  }

  public boolean hasPausedUpdate() {
    return hasUpdateState(UpdateState.PAUSED) || hasUpdateState(UpdateState.ROLLBACK_PAUSED);
  }

  /**
   * Whether the current revision gets no tasks. That is so if the service is stopped or waits for
   * its first scheduled run, and if a deployment's rollback restored a spec that must not run
   * again: that of a job, or of a Compose service that had exited.
   */
  public boolean runsNoTasks() {
    if (isStopped() || awaitsFirstDueRun()) {
      return true;
    }
    return spec.runsToCompletion()
        ? isTakenBack()
        : hasUpdateMessage(UpdateStatus.DONE_BEFORE_ROLLBACK)
            || hasUpdateMessage(UpdateStatus.FAILED_BEFORE_ROLLBACK);
  }

  public boolean isStopped() {
    return StoppedLabel.isStopped(spec);
  }

  /** Whether this is a scheduled job that was just started; starting does not trigger a run. */
  public boolean awaitsFirstDueRun() {
    return revision == automation.startedRevision() && Schedule.isSetOn(spec);
  }

  /** Whether the rollback of a stack deployment restored the current spec. */
  private boolean isTakenBack() {
    return hasUpdateMessage(UpdateStatus.DEPLOYMENT_ROLLED_BACK);
  }

  public boolean hasUpdateMessage(String message) {
    return updateStatus != null && message.equals(updateStatus.message());
  }

  boolean hasRolledBack() {
    return hasUpdateState(UpdateState.ROLLBACK_COMPLETED);
  }

  /** Whether a command based on this revision overwrites no change, except an automatic one. */
  boolean acceptsRevision(long clientRevision) {
    Automatic last = automation.automatic();
    return clientRevision == revision || (last != null && last.allowsUpdateFrom(clientRevision));
  }

  private boolean hasUpdateState(UpdateState state) {
    return updateStatus != null && state.is(updateStatus.state());
  }
}
