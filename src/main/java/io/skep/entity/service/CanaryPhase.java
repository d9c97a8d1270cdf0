package io.skep.entity.service;

import io.skep.entity.service.ServiceEvent.ServiceUpdated;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.UpdateState;
import io.skep.model.spec.UpdateStatus;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The canary phase of a service's current update, in which a few new tasks run beside the old ones.
 * Until promotion, the previous spec is the stable one, and a task's revision determines its role:
 * up to {@code stable} an old task, from {@code since} a canary, in between a superseded canary.
 *
 * @param stable the last revision before any canaries
 * @param since the revision, made at {@code startedAt}, with the spec of the current canaries
 * @param promotedAt null until the canaries are promoted
 */
public record CanaryPhase(
    long stable, long since, Instant startedAt, @Nullable Instant promotedAt) {
  /** Returns the phase after an update that creates this revision; null if there is none. */
  static @Nullable CanaryPhase after(
      Service before, @Nullable CanaryStep step, long revision, Instant now) {
    return step == null
        ? null
        : switch (step) {
          case START, REPLACE ->
              new CanaryPhase(before.withoutCanaries().revision(), revision, now, null);
          case KEEP -> before.unpromotedCanaries().orElse(null);
          case END -> null;
        };
  }

  /**
   * Returns the stable spec after an update while canaries await promotion. A change of the replica
   * count is meant for the old tasks, so it applies immediately and outlives the canaries.
   */
  static @Nullable ServiceSpec stableSpecAfter(Service before, ServiceUpdated event) {
    ServiceSpec stable = before.previousSpec();
    boolean scales = // automatic: Skep made the update
        event.automatic() != null || !before.spec().replicas().equals(event.spec().replicas());
    return stable != null && event.canaries() == CanaryStep.KEEP && scales
        ? stable.withMode(event.spec().mode())
        : stable;
  }

  public UpdateStatus updatingStatus(String message) {
    return new UpdateStatus(UpdateState.UPDATING, startedAt, null, message);
  }

  CanaryPhase promoted(Instant now) {
    return new CanaryPhase(stable, since, startedAt, now);
  }
}
