package io.skep.audit.history;

import io.skep.audit.history.RevisionCursor.Position;
import io.skep.audit.history.RevisionCursor.RevisionEvent;
import io.skep.audit.history.RevisionPage.Entry;
import io.skep.audit.history.RevisionPage.Series;
import io.skep.journal.StoredEvent;
import io.skep.model.ServiceId;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads a service's revisions (numbered specs) on demand, as of a view (snapshot) of the swarm. May
 * read from disk. Retention may have archived old events, or erased their content ("emptied").
 *
 * <p>A series is a run of automatic updates of one kind, such as scheduled runs or scalings. Their
 * events are "marked" with their revision number and the start of the series, so a series of any
 * length costs only a few reads. Other revision numbers are found by counting events.
 */
public final class ServiceRevisions {
  /** Runs and scalings that lack a mark must be read one by one, so a page ends after this many. */
  static final int MAX_UNMARKED_PER_PAGE = 2_000;

  /** Up to this revision, counting from the first event is fast enough. */
  private static final long MAX_FORWARD_COUNT = 100;

  private final EntityEvents events;
  private final long lowestSequenceNr;
  private final long maxIndex;
  private final Position newest;

  private ServiceRevisions(
      EntityEvents events, long lowestSequenceNr, long maxIndex, Position newest) {
    this.lowestSequenceNr = lowestSequenceNr;
    this.events = events;
    this.maxIndex = maxIndex;
    this.newest = newest;
  }

  /**
   * Returns a service's revisions; empty if it has no events up to the view's index. Also works for
   * a removed service, unless some of its events are archived.
   */
  public static Optional<ServiceRevisions> of(EntityEvents all, SwarmView view, ServiceId id) {
    // Revisions cannot be counted across archived events, so only the later events are used.
    long lowestSequenceNr = all.contiguousFrom();
    EntityEvents events = lowestSequenceNr > 1 ? all.since(lowestSequenceNr) : all;
    Iterator<RevisionEvent> revisionEvents =
        events
            .backwardsFrom(
                events.lastSequenceNr(),
                lowestSequenceNr,
                event ->
                    event.index() <= view.index()
                        ? RevisionEvent.of(event)
                        : Optional.<RevisionEvent>empty())
            .iterator();
    if (!revisionEvents.hasNext()) {
      return Optional.empty();
    }
    RevisionEvent last = revisionEvents.next();
    if (lowestSequenceNr > 1 && view.service(id).isEmpty()) {
      return Optional.empty();
    }
    long revision =
        view.service(id)
            .map(known -> known.value().revision())
            .orElseGet(() -> countRevisions(last, revisionEvents));
    return Optional.of(
        new ServiceRevisions(events, lowestSequenceNr, view.index(), last.position(revision)));
  }

  /** Derives the last revision number by counting back to a marked event, or to the first event. */
  private static long countRevisions(RevisionEvent last, Iterator<RevisionEvent> earlier) {
    long laterCount = 0;
    RevisionEvent revisionEvent = last;
    while (revisionEvent.info().automatic() == null && earlier.hasNext()) {
      revisionEvent = earlier.next();
      laterCount++;
    }
    return revisionEvent.info().revisionOr(1) + laterCount;
  }

  public long newest() {
    return newest.revision();
  }

  /** Returns a revision; empty if it does not exist, or if retention has removed it. */
  public Optional<Revision> get(long revision) {
    return find(revision).map(this::read);
  }

  Optional<LoggedEvent> eventOf(long revision) {
    return find(revision).flatMap(position -> eventsFrom(position.sequenceNr()).findFirst());
  }

  private Optional<Position> find(long revision) {
    if (revision < 1 || revision > newest.revision()) {
      return Optional.empty();
    }
    if (newest.sequenceNr() == newest.revision()) { // Each event created a revision.
      return events
          .between(revision, revision)
          .findFirst()
          .flatMap(RevisionEvent::of)
          .map(revisionEvent -> revisionEvent.position(revision));
    }
    Optional<Position> found =
        revision <= MAX_FORWARD_COUNT ? findByCounting(revision) : findMarked(revision);
    return found.or(() -> new RevisionCursor(events, lowestSequenceNr, newest).find(revision));
  }

  /** Finds a marked revision. No event creates two revisions, so skipping never overshoots. */
  private Optional<Position> findMarked(long revision) {
    long sequenceNr = revision;
    while (sequenceNr <= newest.sequenceNr()) {
      Optional<Position> probe =
          events
              .between(sequenceNr, sequenceNr)
              .findFirst()
              .flatMap(RevisionEvent::of)
              .filter(revisionEvent -> revisionEvent.info().automatic() != null)
              .map(revisionEvent -> revisionEvent.position(revision));
      if (probe.isEmpty() || probe.get().revision() >= revision) {
        return probe.filter(position -> position.revision() == revision);
      }
      sequenceNr += revision - probe.get().revision();
    }
    return Optional.empty();
  }

  /** Finds a revision by counting from the first event. Stops at events that retention removed. */
  private Optional<Position> findByCounting(long revision) {
    long counted = 0;
    Iterator<StoredEvent> oldestFirst = events.from(lowestSequenceNr).iterator();
    for (long expected = 1; oldestFirst.hasNext(); expected++) {
      StoredEvent event = oldestFirst.next();
      if (event.isEmptied() || event.sequenceNr() != expected) {
        break;
      }
      Optional<RevisionEvent> revisionEvent = RevisionEvent.of(event);
      if (revisionEvent.isPresent() && ++counted == revision) {
        return Optional.of(revisionEvent.get().position(revision));
      }
    }
    return Optional.empty();
  }

  /** Returns all retained revisions, oldest first and read lazily. */
  public Stream<Entry> all() {
    AtomicReference<@Nullable Revision> previous = new AtomicReference<>();
    return Revisions.from(
            oldestRevision(),
            () -> lowestSequenceNr > 1 ? 0 : 1,
            deserialize(events.between(lowestSequenceNr, events.lastSequenceNr())))
        .map(revision -> new Entry(revision, previous.getAndSet(revision), null));
  }

  /** Returns the number of the first revision that is not in the archive. */
  private long oldestRevision() {
    if (lowestSequenceNr == 1) {
      return 1;
    }
    RevisionCursor cursor = new RevisionCursor(events, lowestSequenceNr, newest);
    long oldest = newest.revision();
    for (Optional<Position> at = Optional.of(newest);
        at.isPresent();
        at = cursor.backTo(oldest - 1)) {
      oldest = at.get().revision();
    }
    return oldest;
  }

  /** The revisions from {@code first} to {@code last}, and the one that precedes them. */
  private record Span(@Nullable Position previous, long first, Position last) {}

  /**
   * Returns at most {@code limit} entries with the newest revisions below the given one. With
   * {@code collapse}, a series of runs or scalings is one entry.
   */
  public RevisionPage page(long belowRevision, int limit, boolean collapse) {
    RevisionCursor cursor = new RevisionCursor(events, lowestSequenceNr, newest);
    List<Span> spans = new ArrayList<>();
    Optional<Position> next = cursor.backTo(belowRevision - 1);
    int unmarked = 0;
    while (next.isPresent() && spans.size() < limit && unmarked < MAX_UNMARKED_PER_PAGE) {
      Position last = next.get();
      boolean collapses = collapse && last.info().isRunOrScaling();
      long first = collapses ? last.seriesStart() : last.revision();
      next = cursor.backTo(first - 1);
      while (collapses && continuesSeries(next, last) && ++unmarked < MAX_UNMARKED_PER_PAGE) {
        first = next.orElseThrow().seriesStart();
        next = cursor.backTo(first - 1);
      }
      spans.addFirst(new Span(next.orElse(null), first, last));
    }
    return new RevisionPage(
        entries(spans),
        next.isPresent() ? OptionalLong.of(spans.getFirst().first()) : OptionalLong.empty());
  }

  private static boolean continuesSeries(Optional<Position> earlier, Position last) {
    return earlier.isPresent() && earlier.get().info().kind() == last.info().kind();
  }

  private Stream<Entry> entries(List<Span> spans) {
    Position start = spans.isEmpty() ? null : spans.getFirst().previous();
    AtomicReference<@Nullable Revision> previous =
        new AtomicReference<>(start == null ? null : read(start));
    return spans.stream()
        .map(
            span -> {
              Revision last = read(span.last());
              Series series =
                  span.first() == last.number()
                      ? null
                      : new Series(span.first(), seriesStartTime(span));
              return new Entry(last, previous.getAndSet(last), series);
            });
  }

  /**
   * Returns when a series started; null if unknown. An event without content still has its time,
   * but a copy of the log may lack the event altogether.
   */
  private @Nullable Instant seriesStartTime(Span span) {
    Position previous = span.previous();
    if (previous == null || previous.revision() != span.first() - 1) {
      return null;
    }
    long expected = previous.sequenceNr() + 1;
    for (var later = events.from(expected).iterator(); later.hasNext(); expected++) {
      StoredEvent event = later.next();
      if (event.sequenceNr() != expected) {
        break;
      }
      if (event.isEmptied() || RevisionEvent.of(event).isPresent()) {
        return LoggedEvents.of(event).recorded().meta().time();
      }
    }
    return null;
  }

  private Revision read(Position position) {
    Stream<LoggedEvent> revisionEvents = deserialize(eventsUntilEmptied(position.sequenceNr()));
    return Revisions.from(position.revision(), () -> lastChangeBefore(position), revisionEvents)
        .findFirst()
        .orElseThrow(
            () ->
                new IllegalStateException(
                    "the retention has just removed revision " + position.revision()));
  }

  /** Stops at an emptied event, as the many events after it cannot belong to the revision. */
  private Stream<StoredEvent> eventsUntilEmptied(long sequenceNr) {
    return events.from(sequenceNr).takeWhile(event -> !event.isEmptied());
  }

  /** Returns the last earlier revision that changed the rollback target; 0 if it is archived. */
  private long lastChangeBefore(Position position) {
    RevisionCursor cursor = new RevisionCursor(events, lowestSequenceNr, position);
    Optional<Position> at = cursor.backTo(position.revision() - 1);
    while (at.isPresent() && !at.get().info().setsPreviousSpec()) {
      at = cursor.backTo(at.get().seriesStart() - 1);
    }
    return at.map(Position::revision).orElse(lowestSequenceNr > 1 ? 0 : 1L);
  }

  private Stream<LoggedEvent> eventsFrom(long sequenceNr) {
    return deserialize(events.from(sequenceNr));
  }

  private Stream<LoggedEvent> deserialize(Stream<StoredEvent> stored) {
    return stored.takeWhile(event -> event.index() <= maxIndex).map(LoggedEvents::of);
  }
}
