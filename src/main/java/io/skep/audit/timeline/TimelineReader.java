package io.skep.audit.timeline;

import io.skep.audit.history.EventSight;
import io.skep.audit.history.EventSummary;
import io.skep.audit.history.LoggedEvents;
import io.skep.audit.history.StoredEvents;
import io.skep.journal.Pages;
import io.skep.model.EntityKind;
import io.skep.model.TaskId;
import io.skep.model.display.PlainText;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.BiFunction;

/**
 * Reads a timeline from the event log, newest page first, as one client may see it.
 *
 * @param views returns the view after the event at an index, given an earlier view
 * @param sight filters and redacts events for the client
 * @param floor the index of the last event to skip, because history is incomplete up to there
 */
public record TimelineReader(
    StoredEvents log, BiFunction<Long, SwarmView, SwarmView> views, EventSight sight, long floor) {
  private static final int HIGHLIGHTS_READ = 5_000;
  private static final int ALL_READ = 500;
  private static final int ACTIONS_READ = 500_000;
  private static final int MOST_ACTIONS = 50;
  private static final int LONGEST_TEXT = 500;

  /**
   * An event described for people.
   *
   * @param by who caused the event
   * @param subject the object that the event is about
   * @param what a description of the event
   * @param series a grouping key, equal for repeats of the same failure
   * @param routine how many routine events were skipped between the previous entry and this one
   */
  public record Entry(
      long index,
      Instant time,
      EntityKind kind,
      EventRole role,
      String by,
      String subject,
      String what,
      String series,
      int routine) {}

  /**
   * The entries after the event at index {@code after}, newest first.
   *
   * @param routine how many routine events were skipped after the newest entry
   */
  public record Page(long after, List<Entry> entries, int routine) {}

  /** Returns the latest events up to an index; routine ones are listed or only counted. */
  public Page latest(long until, boolean withRoutine) {
    long after = start(until, withRoutine ? ALL_READ : HIGHLIGHTS_READ);
    SwarmView view = views.apply(after, SwarmView.empty());
    List<Entry> entries = new ArrayList<>();
    int routine = 0;
    for (Iterator<LoggedEvent> events = between(after, until); events.hasNext(); ) {
      LoggedEvent event = events.next();
      if (sight.sees(event)) {
        if (withRoutine || EventRole.of(view, event) != EventRole.ROUTINE) {
          entries.add(entry(view, event, routine));
          routine = 0;
        } else {
          routine++;
        }
      }
      view = view.apply(event);
    }
    return new Page(after, entries.reversed(), routine);
  }

  /** Returns the latest user actions. Can scan far back because it skips task events. */
  public Page actions(long until) {
    long after = start(until, ACTIONS_READ);
    List<Long> found =
        log.backFrom(until, after + 1)
            .filter(stored -> EntityKind.of(stored.persistenceId()) != EntityKind.TASK)
            .map(LoggedEvents::of)
            .filter(event -> EventRole.isAction(event) && sight.sees(event))
            .map(LoggedEvent::index)
            .limit(MOST_ACTIONS)
            .toList();
    List<Entry> entries = new ArrayList<>();
    SwarmView view = SwarmView.empty();
    for (long index : found.reversed()) {
      view = views.apply(index - 1, view);
      entries.add(entry(view, LoggedEvents.of(log.stored(index - 1, 1).getFirst()), 0));
    }
    return new Page(
        found.size() < MOST_ACTIONS ? after : found.getLast() - 1, entries.reversed(), 0);
  }

  private long start(long until, int most) {
    return Math.max(floor, until - most);
  }

  private Iterator<LoggedEvent> between(long after, long until) {
    return Pages.stream(
            () -> log.stored(after, ALL_READ), last -> log.stored(last.index(), ALL_READ))
        .takeWhile(stored -> stored.index() <= until)
        .map(LoggedEvents::of)
        .iterator();
  }

  private Entry entry(SwarmView before, LoggedEvent whole, int routine) {
    LoggedEvent event = sight.shown(whole);
    EventSummary told = EventSummary.of(sight.before(before, event), event);
    String subject = PlainText.shortened(told.subject(), LONGEST_TEXT);
    String what = PlainText.shortened(told.what(), LONGEST_TEXT);
    String owner =
        event.kind() == EntityKind.TASK
            ? before
                .task(new TaskId(event.id()))
                .map(it -> it.value().serviceName())
                .orElse(subject)
            : told.by() + " " + subject;
    // Strip IDs, because a task's error may contain its own ID or its container's.
    String series = owner + " " + what.replaceAll("[0-9a-z]{25,}", "");
    return new Entry(
        event.index(),
        event.recorded().meta().time(),
        event.kind(),
        EventRole.of(before, event),
        told.by(),
        subject,
        what,
        series,
        routine);
  }
}
