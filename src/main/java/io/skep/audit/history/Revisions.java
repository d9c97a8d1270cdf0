package io.skep.audit.history;

import io.skep.audit.history.Revision.Origin;
import io.skep.entity.service.CanaryStep;
import io.skep.entity.service.ServiceEvent;
import io.skep.entity.service.ServiceEvent.ServiceCreated;
import io.skep.entity.service.ServiceEvent.ServiceRolledBack;
import io.skep.entity.service.ServiceEvent.ServiceUpdated;
import io.skep.entity.service.ServiceEvent.UpdateStatusChanged;
import io.skep.model.Sealed;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.UpdateState;
import io.skep.model.spec.UpdateStatus;
import io.skep.state.LoggedEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.stream.Gatherer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Rebuilds all revisions (specs) of a service from its events; Docker Swarm keeps only two. */
public final class Revisions {
  /** A rollout with canaries (trial tasks) is tracked through at most this many later revisions. */
  private static final int MAX_ROLLOUT_SPAN = 100;

  private long nextNumber;

  /** Supplies the latest revision so far that changed the rollback target (the previous spec). */
  private LongSupplier lastTargetChange;

  /** The revisions that later events may still amend, oldest first. */
  private final List<Revision> pending = new ArrayList<>();

  /** Whether the first pending revision started a rollout, instead of keeping old canaries. */
  private boolean firstStartedRollout;

  private Revisions(long first, LongSupplier lastTargetChange) {
    this.nextNumber = first;
    this.lastTargetChange = lastTargetChange;
  }

  /**
   * Returns the revisions from all events of one service, oldest first. Each is emitted as soon as
   * the next rollout starts, so that the specs are never all in memory.
   */
  public static Stream<Revision> of(Stream<LoggedEvent> history) {
    return from(1, () -> 1, history);
  }

  /**
   * Like {@link #of}, for a history that starts with the event of revision {@code first}. The
   * supplier finds the last earlier revision that changed the rollback target; 0 if not in the log.
   */
  static Stream<Revision> from(
      long first, LongSupplier lastTargetChange, Stream<LoggedEvent> history) {
    return history.gather(
        Gatherer.<LoggedEvent, Revisions, Revision>ofSequential(
            () -> new Revisions(first, lastTargetChange),
            (state, event, out) -> state.accept(event).stream().allMatch(out::push),
            (state, out) -> state.pending.forEach(out::push)));
  }

  /** Processes an event, and returns the revisions that can no longer change. */
  private List<Revision> accept(LoggedEvent logged) {
    Object event = logged.recorded().event();
    amend(event);
    RevisionInfo info = RevisionInfo.of(logged.recorded()).orElse(null);
    if (info == null) {
      return List.of();
    }
    long number = info.revisionOr(nextNumber); // only automatic updates store their number
    boolean keepsCanaries = event instanceof ServiceUpdated it && it.canaries() == CanaryStep.KEEP;
    List<Revision> finished = List.of();
    if (keepsCanaries && firstStartedRollout && pending.size() <= MAX_ROLLOUT_SPAN) {
      pending.set(0, pending.getFirst().withRolloutUntil(number));
    } else {
      finished = List.copyOf(pending);
      pending.clear();
      firstStartedRollout = !keepsCanaries;
    }
    pending.add(newRevision(logged, info, number));
    nextNumber = number + 1;
    if (info.setsPreviousSpec()) {
      lastTargetChange = () -> number;
    }
    return finished;
  }

  private void amend(Object event) {
    // A NOTE records credentials or the replicas that a user asked for, and creates no revision.
    if (event instanceof ServiceUpdated update && update.minor() == ServiceUpdated.Minor.NOTE) {
      if (!pending.isEmpty()) {
        Revision last = pending.removeLast();
        pending.add(last.with(last.rolloutStatus(), update.registryAuth()));
      }
    } else if (firstStartedRollout) {
      pending.set(0, amended(pending.getFirst(), event));
    }
  }

  /** Applies a later event's rollout status to a revision. A rollback ends a running rollout. */
  private static Revision amended(Revision revision, Object event) {
    String state = revision.rolloutStatus() == null ? null : revision.rolloutStatus().state();
    return switch (event) {
      case ServiceEvent.CanariesPromoted it -> revision.with(it.status(), revision.registryAuth());
      case UpdateStatusChanged changed -> revision.with(changed.status(), revision.registryAuth());
      case ServiceRolledBack rollback
          when UpdateState.UPDATING.is(state) || UpdateState.PAUSED.is(state) ->
          revision.with(rollback.status(), revision.registryAuth());
      default -> revision;
    };
  }

  private Revision newRevision(LoggedEvent logged, RevisionInfo info, long number) {
    Content content =
        switch (logged.recorded().event()) {
          case ServiceCreated it ->
              new Content(Origin.CREATED, null, it.spec(), it.registryAuth(), null);
          case ServiceUpdated it ->
              new Content(Origin.UPDATED, null, it.spec(), it.registryAuth(), null);
          case ServiceRolledBack it ->
              new Content(
                  Origin.ROLLED_BACK,
                  rollbackTarget(it),
                  it.spec(),
                  it.registryAuth(),
                  it.status());
          default -> throw new IllegalArgumentException("event " + logged.index() + " has no spec");
        };
    return new Revision(
        number,
        logged.index(),
        logged.recorded().meta(),
        content.origin(),
        content.restoredRevision(),
        info.kind(),
        info.changesApplication(),
        content.spec(),
        content.registryAuth(),
        content.status(),
        number);
  }

  private record Content(
      Origin origin,
      @Nullable Long restoredRevision,
      ServiceSpec spec,
      @Nullable Sealed registryAuth,
      @Nullable UpdateStatus status) {}

  /** Returns the revision that a rollback restored; null if it is no longer in the log. */
  private @Nullable Long rollbackTarget(ServiceRolledBack rollback) {
    Long explicitTarget = rollback.toRevision();
    if (explicitTarget != null) {
      return explicitTarget;
    }
    long changingRevision = lastTargetChange.getAsLong();
    return changingRevision == 0 ? null : Math.max(1, changingRevision - 1);
  }
}
