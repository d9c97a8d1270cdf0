package io.skep.testdata;

import io.skep.audit.history.EventHistory;
import io.skep.entity.retention.HistoryRemoved;
import io.skep.entity.subscription.Subscription;
import io.skep.journal.EventListener;
import io.skep.journal.EventLog;
import io.skep.journal.StoredEvent;
import io.skep.model.Cause;
import io.skep.model.EntityKind;
import io.skep.model.Meta;
import io.skep.model.Principal;
import io.skep.model.Recorded;
import io.skep.state.DerivedStates;
import io.skep.state.LiveView;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A log that gets no more events, with the view of a manager that has read it. */
public final class FinishedLog implements EventLog {
  private final List<StoredEvent> all = new ArrayList<>();
  private final Map<String, List<StoredEvent>> entities = new HashMap<>();
  private final EventHistory history = new EventHistory(this);
  private final long horizon;
  private @Nullable LiveView view;

  /** Stores the events as they are. */
  public FinishedLog(List<LoggedEvent> log) {
    this(log, 0, event -> false);
  }

  private FinishedLog(List<LoggedEvent> log, long horizon, Predicate<LoggedEvent> emptied) {
    this.horizon = horizon;
    for (LoggedEvent event : log) {
      List<StoredEvent> own =
          entities.computeIfAbsent(event.persistenceId(), id -> new ArrayList<>());
      StoredEvent stored =
          StoredEvent.of(
              event.index(),
              1,
              event.recorded().meta().time(),
              event.persistenceId(),
              own.size() + 1L,
              event.recorded());
      own.add(emptied.test(event) ? stored.emptied(new byte[32]) : stored);
      all.add(own.getLast());
    }
  }

  /** Returns the log as the retention leaves it, with the record of the horizon at its end. */
  public static FinishedLog retained(List<LoggedEvent> log, int horizon) {
    SwarmView then = SwarmView.empty().applyAll(log.subList(0, horizon));
    Predicate<LoggedEvent> emptied =
        event -> event.index() <= horizon && then.isGone(event.persistenceId());
    HistoryRemoved removed =
        new HistoryRemoved(
            horizon,
            log.get(horizon - 1).recorded().meta().time(),
            0,
            log.stream().filter(emptied).count(),
            DerivedStates.extract(then));
    Meta meta =
        new Meta(
            log.getLast().recorded().meta().time(),
            Principal.system("retention"),
            Cause.command("r", "retention"));
    List<LoggedEvent> longer = new ArrayList<>(log);
    longer.add(
        new LoggedEvent(
            log.size() + 1L,
            EntityKind.HISTORY.persistenceId(HistoryRemoved.ID),
            new Recorded<>(meta, removed)));
    return new FinishedLog(longer, horizon, emptied);
  }

  /** Returns the index of the horizon; 0 if nothing was removed. */
  public long horizon() {
    return horizon;
  }

  public EventHistory history() {
    return history;
  }

  /** Returns the view after all events. */
  public synchronized LiveView view() {
    if (view == null) {
      view = new LiveView();
      while (view.current().index() < lastIndex()) {
        view.feed(history.eventsAfter(view.current().index(), 100));
      }
    }
    return view;
  }

  @Override
  public long lastIndex() {
    return all.size();
  }

  @Override
  public List<StoredEvent> read(long after, int limit) {
    return all.subList(
        (int) Math.min(after, all.size()), (int) Math.min(after + limit, all.size()));
  }

  @Override
  public Optional<StoredEvent> get(long index) {
    return read(index - 1, 1).stream().findFirst();
  }

  @Override
  public List<StoredEvent> readEntity(String persistenceId) {
    return entities.getOrDefault(persistenceId, List.of());
  }

  @Override
  public Subscription subscribe(long afterIndex, EventListener listener) {
    throw new UnsupportedOperationException("a finished log is not followed");
  }
}
