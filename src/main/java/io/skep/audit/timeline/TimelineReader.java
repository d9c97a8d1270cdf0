package io.skep.audit.timeline;

import io.skep.audit.history.EventSummary;
import io.skep.audit.history.EventVisibility;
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
 * Reads a timeline from the event log, newest page first, as one client may see it. An event is
 * "routine" if it is of no interest to somebody who looks for the cause of an incident.
 *
 * @param views returns the view (the swarm's state) after an event index, given an earlier view
 * @param visibility filters and redacts events for the client
 * @param historyStart the index of the last event to skip, because history is incomplete up to
 *     there
 */
public record TimelineReader(
    StoredEvents log,
    BiFunction<Long, SwarmView, SwarmView> views,
    EventVisibility visibility,
    long historyStart) {
  private static final int NON_ROUTINE_SCAN_EVENTS = 5_000;
  private static final int PAGE_SIZE = 500;
  private static final int ACTION_SCAN_EVENTS = 500_000;
  private static final int MAX_ACTIONS = 50;
  private static final int MAX_TEXT_CHARS = 500;

  /**
   * An event for people: {@code by} did {@code what} to {@code subject}.
   *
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
   * The entries after an event index, newest first; {@code routine} counts the routine events that
   * were skipped after the newest entry.
   */
  public record Page(long after, List<Entry> entries, int routine) {}

  /** Returns the latest events up to an index; routine ones are listed or only counted. */
  public Page latest(long until, boolean withRoutine) {
    long after = scanStart(until, withRoutine ? PAGE_SIZE : NON_ROUTINE_SCAN_EVENTS);
    SwarmView view = views.apply(after, SwarmView.empty());
    List<Entry> entries = new ArrayList<>();
    int skipped = 0;
    for (Iterator<LoggedEvent> events = between(after, until); events.hasNext(); ) {
      LoggedEvent event = events.next();
      if (visibility.canSee(event)) {
        if (withRoutine || EventRole.of(view, event) != EventRole.ROUTINE) {
          entries.add(entry(view, event, skipped));
          skipped = 0;
        } else {
          skipped++;
        }
      }
      view = view.apply(event);
    }
    return new Page(after, entries.reversed(), skipped);
  }

  /** Returns the latest user actions. Can scan far back because it skips task events. */
  public Page actions(long until) {
    long after = scanStart(until, ACTION_SCAN_EVENTS);
    List<Long> found =
        log.backFrom(until, after + 1)
            .filter(stored -> EntityKind.of(stored.persistenceId()) != EntityKind.TASK)
            .map(LoggedEvents::of)
            .filter(event -> EventRole.isAction(event) && visibility.canSee(event))
            .map(LoggedEvent::index)
            .limit(MAX_ACTIONS)
            .toList();
    List<Entry> entries = new ArrayList<>();
    SwarmView view = SwarmView.empty();
    for (long index : found.reversed()) {
      view = views.apply(index - 1, view);
      entries.add(entry(view, LoggedEvents.of(log.readAfter(index - 1, 1).getFirst()), 0));
    }
    return new Page(
        found.size() < MAX_ACTIONS ? after : found.getLast() - 1, entries.reversed(), 0);
  }

  private long scanStart(long until, int maxEvents) {
    return Math.max(historyStart, until - maxEvents);
  }

  private Iterator<LoggedEvent> between(long after, long until) {
    return Pages.stream(
            () -> log.readAfter(after, PAGE_SIZE), last -> log.readAfter(last.index(), PAGE_SIZE))
        .takeWhile(stored -> stored.index() <= until)
        .map(LoggedEvents::of)
        .iterator();
  }

  private Entry entry(SwarmView before, LoggedEvent unredacted, int routine) {
    LoggedEvent event = visibility.redact(unredacted);
    EventSummary summary = EventSummary.of(visibility.visibleStateBefore(before, event), event);
    String subject = PlainText.shortened(summary.subject(), MAX_TEXT_CHARS);
    String what = PlainText.shortened(summary.actionAndDetail(), MAX_TEXT_CHARS);
    String owner =
        event.kind() == EntityKind.TASK
            ? before
                .task(new TaskId(event.id()))
                .map(it -> it.value().serviceName())
                .orElse(subject)
            : summary.actor() + " " + subject;
    // Strip IDs, because a task's error may contain its own ID or its container's.
    String series = owner + " " + what.replaceAll("[0-9a-z]{25,}", "");
    return new Entry(
        event.index(),
        event.recorded().meta().time(),
        event.kind(),
        EventRole.of(before, event),
        summary.actor(),
        subject,
        what,
        series,
        routine);
  }
}
