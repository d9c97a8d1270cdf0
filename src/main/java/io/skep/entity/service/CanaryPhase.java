package io.skep.entity.service;

import io.skep.entity.service.ServiceEvent.ServiceUpdated;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.UpdateState;
import io.skep.model.spec.UpdateStatus;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The canaries of a service's present update. Until they are promoted, the service's previous spec
 * is the stable one, and the revision of a task tells its part: up to {@code stable} it is an old
 * task, from {@code since} a canary, and in between the canary of a superseded update.
 *
 * @param stable the last revision before any canaries
 * @param since the revision that brought the spec of the present canaries
 * @param startedAt the time of that revision
 * @param promotedAt null while they wait
 */
public record CanaryPhase(
    long stable, long since, Instant startedAt, @Nullable Instant promotedAt) {
  /** Returns the phase after an update that creates this revision; null if there is none. */
  static @Nullable CanaryPhase after(
      Service before, @Nullable CanaryStep step, long revision, Instant now) {
    return step == null
        ? null
        : switch (step) {
          case START, REPLACE -> new CanaryPhase(before.stable().revision(), revision, now, null);
          case KEEP -> before.waitingCanaries().orElse(null);
          case END -> null;
        };
  }

  /**
   * Returns the stable spec after an update while canaries wait. A scaling is meant for the tasks
   * that serve, so it takes effect at once and outlasts the canaries.
   */
  static @Nullable ServiceSpec stableAfter(Service before, ServiceUpdated event) {
    ServiceSpec stable = before.previousSpec();
    boolean scales =
        event.automatic() != null || !before.spec().replicas().equals(event.spec().replicas());
    return stable != null && event.canaries() == CanaryStep.KEEP && scales
        ? stable.withMode(event.spec().mode())
        : stable;
  }

  /** Returns the status of an update that is under way. */
  public UpdateStatus status(String message) {
    return new UpdateStatus(UpdateState.UPDATING, startedAt, null, message);
  }

  CanaryPhase promoted(Instant now) {
    return new CanaryPhase(stable, since, startedAt, now);
  }
}
