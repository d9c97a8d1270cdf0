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

/**
 * Reconstructs all revisions of a service from its events, even for a removed service. Docker Swarm
 * keeps only the last two.
 */
public final class Revisions {
  /** A canary rollout is tracked through at most this many later revisions. */
  private static final int MOST_SPANNED = 100;

  private long counted;

  /** Supplies the latest revision so far that changed the rollback target (the previous spec). */
  private LongSupplier lastChange;

  /** The revisions that later events may still amend, oldest first. */
  private final List<Revision> open = new ArrayList<>();

  /**
   * Whether the first pending revision started the current rollout. An update that keeps the
   * existing canaries starts none.
   */
  private boolean ownsRollout;

  private Revisions(long first, LongSupplier lastChange) {
    this.counted = first;
    this.lastChange = lastChange;
  }

  /**
   * Returns the revisions, oldest first. Each is emitted as soon as the next rollout starts, so
   * that the specs are never all in memory.
   *
   * @param history all events of one service, in order
   */
  public static Stream<Revision> of(Stream<LoggedEvent> history) {
    return from(1, () -> 1, history);
  }

  /**
   * Like {@link #of}, for a history that starts with the event of revision {@code first}.
   *
   * @param lastChange finds the last earlier revision that changed the rollback target; 0 if it is
   *     archived
   */
  static Stream<Revision> from(long first, LongSupplier lastChange, Stream<LoggedEvent> history) {
    return history.gather(
        Gatherer.<LoggedEvent, Revisions, Revision>ofSequential(
            () -> new Revisions(first, lastChange),
            (found, event, out) -> found.next(event).stream().allMatch(out::push),
            (found, out) -> found.open.forEach(out::push)));
  }

  /** Processes an event, and returns the revisions that can no longer change. */
  private List<Revision> next(LoggedEvent logged) {
    Object event = logged.recorded().event();
    amend(event);
    RevisionMark mark = RevisionMark.of(logged.recorded()).orElse(null);
    if (mark == null) {
      return List.of();
    }
    long number = mark.number(counted);
    boolean keepsCanaries = event instanceof ServiceUpdated it && it.canaries() == CanaryStep.KEEP;
    List<Revision> ended = List.of();
    if (keepsCanaries && ownsRollout && open.size() <= MOST_SPANNED) {
      open.set(0, open.getFirst().spanning(number));
    } else {
      ended = List.copyOf(open);
      open.clear();
      ownsRollout = !keepsCanaries;
    }
    open.add(begun(logged, mark, number));
    counted = number + 1;
    if (mark.movesPrevious()) {
      lastChange = () -> number;
    }
    return ended;
  }

  private void amend(Object event) {
    if (event instanceof ServiceUpdated noted && noted.minor() == ServiceUpdated.Minor.NOTE) {
      if (!open.isEmpty()) {
        Revision last = open.removeLast();
        open.add(last.with(last.outcome(), noted.registryAuth()));
      }
    } else if (ownsRollout) {
      open.set(0, amended(open.getFirst(), event));
    }
  }

  /** Applies a later event's rollout status to a revision. A rollback ends a running rollout. */
  private static Revision amended(Revision revision, Object event) {
    String state = revision.outcome() == null ? null : revision.outcome().state();
    return switch (event) {
      case ServiceEvent.CanariesPromoted it -> revision.with(it.status(), revision.registryAuth());
      case UpdateStatusChanged changed -> revision.with(changed.status(), revision.registryAuth());
      case ServiceRolledBack back
          when UpdateState.UPDATING.is(state) || UpdateState.PAUSED.is(state) ->
          revision.with(back.status(), revision.registryAuth());
      default -> revision;
    };
  }

  private Revision begun(LoggedEvent logged, RevisionMark mark, long number) {
    Content content =
        switch (logged.recorded().event()) {
          case ServiceCreated it ->
              new Content(Origin.CREATED, null, it.spec(), it.registryAuth(), null);
          case ServiceUpdated it ->
              new Content(Origin.UPDATED, null, it.spec(), it.registryAuth(), null);
          case ServiceRolledBack it ->
              new Content(
                  Origin.ROLLED_BACK, target(it), it.spec(), it.registryAuth(), it.status());
          default -> throw new IllegalArgumentException("event " + logged.index() + " has no spec");
        };
    return new Revision(
        number,
        logged.index(),
        logged.recorded().meta(),
        content.origin(),
        content.sameAs(),
        mark.kind(),
        mark.changesApplication(),
        content.spec(),
        content.registryAuth(),
        content.status(),
        number);
  }

  private record Content(
      Origin origin,
      @Nullable Long sameAs,
      ServiceSpec spec,
      @Nullable Sealed registryAuth,
      @Nullable UpdateStatus status) {}

  /**
   * Returns the revision that a rollback restored: the one it names, or else that of the previous
   * spec. Null if that revision is archived.
   */
  private @Nullable Long target(ServiceRolledBack back) {
    Long named = back.toRevision();
    if (named != null) {
      return named;
    }
    long change = lastChange.getAsLong();
    return change == 0 ? null : Math.max(1, change - 1);
  }
}
