package io.skep.audit.history;

import io.skep.audit.history.Revision.Origin;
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
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.stream.Gatherer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the revisions of a service from its events, even for a removed service. Swarm itself only
 * keeps the last two.
 */
public final class Revisions {
  private long counted;

  /** Returns the last revision so far that has replaced the previous spec. */
  private LongSupplier lastChange;

  private @Nullable Revision last;

  private Revisions(long first, LongSupplier lastChange) {
    this.counted = first;
    this.lastChange = lastChange;
  }

  /**
   * Returns the revisions, the oldest first. Each is passed on as soon as the next one begins, so
   * that the specs of all are never in memory together.
   *
   * @param history all events of one service, in order
   */
  public static Stream<Revision> of(Stream<LoggedEvent> history) {
    return from(1, () -> 1, history);
  }

  /**
   * Like {@link #of}, for the events from that of a revision on.
   *
   * @param lastChange finds the last earlier revision that has replaced the previous spec
   */
  static Stream<Revision> from(long first, LongSupplier lastChange, Stream<LoggedEvent> history) {
    return history.gather(
        Gatherer.<LoggedEvent, Revisions, Revision>ofSequential(
            () -> new Revisions(first, lastChange),
            (found, event, out) -> found.next(event).map(out::push).orElse(true),
            (found, out) -> Optional.ofNullable(found.last).ifPresent(out::push)));
  }

  /** Returns the revision that this event has ended. */
  private Optional<Revision> next(LoggedEvent logged) {
    Optional<RevisionMark> mark = RevisionMark.of(logged.recorded());
    Optional<Revision> amended =
        Optional.ofNullable(last).map(known -> amended(known, logged.recorded().event()));
    if (mark.isEmpty()) {
      last = amended.orElse(null);
      return Optional.empty();
    }
    long number = mark.get().number(counted);
    last = begun(logged, mark.get(), number);
    counted = number + 1;
    if (mark.get().movesPrevious()) {
      lastChange = () -> number;
    }
    return amended;
  }

  /** Adds what a later event says about a revision. A rollback ends a rollout in progress. */
  private static Revision amended(Revision revision, Object event) {
    String state = revision.outcome() == null ? null : revision.outcome().state();
    return switch (event) {
      case ServiceEvent.CanariesPromoted it -> revision.with(it.status(), revision.registryAuth());
      case UpdateStatusChanged changed -> revision.with(changed.status(), revision.registryAuth());
      case ServiceRolledBack back
          when UpdateState.UPDATING.is(state) || UpdateState.PAUSED.is(state) ->
          revision.with(back.status(), revision.registryAuth());
      case ServiceUpdated noted when noted.minor() == ServiceUpdated.Minor.NOTE ->
          revision.with(revision.outcome(), noted.registryAuth());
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
        content.status());
  }

  private record Content(
      Origin origin,
      @Nullable Long sameAs,
      ServiceSpec spec,
      @Nullable Sealed registryAuth,
      @Nullable UpdateStatus status) {}

  /**
   * Returns the revision that a rollback restored: the one it names, or that of the previous spec.
   */
  private long target(ServiceRolledBack back) {
    Long named = back.toRevision();
    return named != null ? named : Math.max(1, lastChange.getAsLong() - 1);
  }
}
