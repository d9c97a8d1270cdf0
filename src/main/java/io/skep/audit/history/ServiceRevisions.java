package io.skep.audit.history;

import io.skep.audit.history.RevisionCursor.Place;
import io.skep.audit.history.RevisionCursor.Step;
import io.skep.audit.history.RevisionPage.Line;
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
 * Reads a service's revisions on demand, as of a view of the swarm. May read from disk.
 *
 * <p>A series is a run of automatic updates of one kind, such as scheduled runs or scalings. Their
 * events are "marked" with their revision number and the start of the series, so a series of any
 * length costs only a few reads. Other revision numbers are found by counting events.
 */
public final class ServiceRevisions {
  /** Unmarked automatic updates must be read one by one, so a page ends after this many. */
  static final int MOST_UNMARKED = 2_000;

  /** Up to this revision, counting from the first event is fast enough. */
  private static final long EARLY = 100;

  private final EntityEvents events;
  private final long lowest;
  private final long until;
  private final Place newest;

  private ServiceRevisions(EntityEvents events, long lowest, long until, Place newest) {
    this.lowest = lowest;
    this.events = events;
    this.until = until;
    this.newest = newest;
  }

  /**
   * Returns a service's revisions; empty if it has no events up to the view's index. Also works for
   * a removed service, unless some of its events are archived.
   */
  public static Optional<ServiceRevisions> of(EntityEvents all, SwarmView view, ServiceId id) {
    // Revisions cannot be counted across archived events, so only the later events are used.
    long lowest = all.unbrokenFrom();
    EntityEvents events = lowest > 1 ? all.since(lowest) : all;
    Iterator<Step> steps =
        events
            .backFrom(
                events.last(),
                lowest,
                event -> event.index() <= view.index() ? Step.of(event) : Optional.<Step>empty())
            .iterator();
    if (!steps.hasNext()) {
      return Optional.empty();
    }
    Step last = steps.next();
    if (lowest > 1 && view.service(id).isEmpty()) {
      return Optional.empty();
    }
    long revision =
        view.service(id).map(known -> known.value().revision()).orElseGet(() -> count(last, steps));
    return Optional.of(new ServiceRevisions(events, lowest, view.index(), last.place(revision)));
  }

  /** Derives the last revision number by counting back to a marked event, or to the first event. */
  private static long count(Step last, Iterator<Step> earlier) {
    long later = 0;
    Step step = last;
    while (step.mark().automatic() == null && earlier.hasNext()) {
      step = earlier.next();
      later++;
    }
    return step.mark().number(1) + later;
  }

  public long newest() {
    return newest.revision();
  }

  /** Returns a revision; empty if it does not exist, or if retention has removed it. */
  public Optional<Revision> get(long revision) {
    return find(revision).map(this::read);
  }

  /** Returns the event that created a revision; empty like {@link #get}. */
  Optional<LoggedEvent> eventOf(long revision) {
    return find(revision).flatMap(place -> from(place.sequenceNr()).findFirst());
  }

  private Optional<Place> find(long revision) {
    if (revision < 1 || revision > newest.revision()) {
      return Optional.empty();
    }
    if (newest.sequenceNr() == newest.revision()) { // Each event created a revision.
      return events
          .between(revision, revision)
          .findFirst()
          .flatMap(Step::of)
          .map(step -> step.place(revision));
    }
    Optional<Place> early = revision <= EARLY ? early(revision) : marked(revision);
    return early.or(() -> new RevisionCursor(events, lowest, newest).find(revision));
  }

  /** Finds a revision inside a series. Each marked event shows how far to skip ahead at least. */
  private Optional<Place> marked(long revision) {
    long number = revision;
    while (number <= newest.sequenceNr()) {
      Optional<Place> there =
          events
              .between(number, number)
              .findFirst()
              .flatMap(Step::of)
              .filter(step -> step.mark().automatic() != null)
              .map(step -> step.place(revision));
      if (there.isEmpty() || there.get().revision() >= revision) {
        return there.filter(place -> place.revision() == revision);
      }
      number += revision - there.get().revision();
    }
    return Optional.empty();
  }

  /** Finds a revision by counting from the first event. Stops at events that retention removed. */
  private Optional<Place> early(long revision) {
    long counted = 0;
    Iterator<StoredEvent> first = events.from(lowest).iterator();
    for (long expected = 1; first.hasNext(); expected++) {
      StoredEvent event = first.next();
      if (event.isEmptied() || event.sequenceNr() != expected) {
        break;
      }
      Optional<Step> step = Step.of(event);
      if (step.isPresent() && ++counted == revision) {
        return Optional.of(step.get().place(revision));
      }
    }
    return Optional.empty();
  }

  /** Returns all retained revisions, oldest first and read lazily. */
  public Stream<Line> all() {
    AtomicReference<@Nullable Revision> before = new AtomicReference<>();
    return Revisions.from(
            oldest(), () -> lowest > 1 ? 0 : 1, logged(events.between(lowest, events.last())))
        .map(revision -> new Line(revision, before.getAndSet(revision), null));
  }

  /** Returns the number of the first revision that is not in the archive. */
  private long oldest() {
    if (lowest == 1) {
      return 1;
    }
    RevisionCursor cursor = new RevisionCursor(events, lowest, newest);
    long oldest = newest.revision();
    for (Optional<Place> at = Optional.of(newest); at.isPresent(); at = cursor.backTo(oldest - 1)) {
      oldest = at.get().revision();
    }
    return oldest;
  }

  /** The revisions from {@code first} to {@code last}, which follow {@code before}. */
  private record Span(@Nullable Place before, long first, Place last) {}

  /**
   * Returns a page with the newest revisions below {@code before}.
   *
   * @param limit the maximum number of lines
   * @param fold whether to collapse a series of runs or scalings into one line
   */
  public RevisionPage page(long before, int limit, boolean fold) {
    RevisionCursor cursor = new RevisionCursor(events, lowest, newest);
    List<Span> spans = new ArrayList<>();
    Optional<Place> next = cursor.backTo(before - 1);
    int unmarked = 0;
    while (next.isPresent() && spans.size() < limit && unmarked < MOST_UNMARKED) {
      Place last = next.get();
      boolean folds = fold && last.mark().isRoutine();
      long first = folds ? last.since() : last.revision();
      next = cursor.backTo(first - 1);
      while (folds && continues(next, last) && ++unmarked < MOST_UNMARKED) {
        first = next.orElseThrow().since();
        next = cursor.backTo(first - 1);
      }
      spans.addFirst(new Span(next.orElse(null), first, last));
    }
    return new RevisionPage(
        lines(spans),
        next.isPresent() ? OptionalLong.of(spans.getFirst().first()) : OptionalLong.empty());
  }

  private static boolean continues(Optional<Place> earlier, Place last) {
    return earlier.isPresent() && earlier.get().mark().kind() == last.mark().kind();
  }

  private Stream<Line> lines(List<Span> spans) {
    Place start = spans.isEmpty() ? null : spans.getFirst().before();
    AtomicReference<@Nullable Revision> before =
        new AtomicReference<>(start == null ? null : read(start));
    return spans.stream()
        .map(
            span -> {
              Revision last = read(span.last());
              Series series =
                  span.first() == last.number() ? null : new Series(span.first(), begun(span));
              return new Line(last, before.getAndSet(last), series);
            });
  }

  /**
   * Returns when a series started; null if unknown. An event without content still has its time,
   * but a copy of the log may lack the event altogether.
   */
  private @Nullable Instant begun(Span span) {
    Place before = span.before();
    if (before == null || before.revision() != span.first() - 1) {
      return null;
    }
    long expected = before.sequenceNr() + 1;
    for (var later = events.from(expected).iterator(); later.hasNext(); expected++) {
      StoredEvent event = later.next();
      if (event.sequenceNr() != expected) {
        break;
      }
      if (event.isEmptied() || Step.of(event).isPresent()) {
        return LoggedEvents.of(event).recorded().meta().time();
      }
    }
    return null;
  }

  private Revision read(Place place) {
    Stream<LoggedEvent> own = logged(untilRemoved(place.sequenceNr()));
    return Revisions.from(place.revision(), () -> lastChangeBefore(place), own)
        .findFirst()
        .orElseThrow(
            () ->
                new IllegalStateException(
                    "the retention has just removed revision " + place.revision()));
  }

  /** Stops at an emptied event, as the many events after it cannot belong to the revision. */
  private Stream<StoredEvent> untilRemoved(long sequenceNr) {
    return events.from(sequenceNr).takeWhile(event -> !event.isEmptied());
  }

  private long lastChangeBefore(Place place) {
    RevisionCursor cursor = new RevisionCursor(events, lowest, place);
    Optional<Place> at = cursor.backTo(place.revision() - 1);
    while (at.isPresent() && !at.get().mark().movesPrevious()) {
      at = cursor.backTo(at.get().since() - 1);
    }
    return at.map(Place::revision).orElse(lowest > 1 ? 0 : 1L);
  }

  private Stream<LoggedEvent> from(long sequenceNr) {
    return logged(events.from(sequenceNr));
  }

  private Stream<LoggedEvent> logged(Stream<StoredEvent> stored) {
    return stored.takeWhile(event -> event.index() <= until).map(LoggedEvents::of);
  }
}
