package io.skep.daemon.manager;

import io.skep.audit.history.HistoryReader;
import io.skep.diagnosis.conditions.Elections;
import io.skep.journal.EventListener;
import io.skep.journal.EventLog;
import io.skep.journal.JournalUnavailableException;
import io.skep.journal.StoredEvent;
import io.skep.journal.TermOpened;
import io.skep.model.EventPlace;
import io.skep.state.LiveView;
import io.skep.state.LoggedEvent;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Applies logged events to this manager's view (the swarm's state), and records any failure. */
final class ViewFeed implements EventListener {
  private final HistoryReader reader;
  private final Consumer<List<LoggedEvent>> eventListener;
  private final LiveView view;
  private final Elections elections;
  private volatile @Nullable String failure;

  ViewFeed(
      EventLog log, Consumer<List<LoggedEvent>> eventListener, LiveView view, Elections elections) {
    this.reader = new HistoryReader(log);
    this.eventListener = eventListener;
    this.view = view;
    this.elections = elections;
  }

  @Override
  public void onEvents(List<StoredEvent> events) {
    try {
      // Skip archived events: a view that is behind the archive jumps to the state at its end.
      List<LoggedEvent> logged =
          reader.read(events.stream().filter(event -> event.place() == EventPlace.LIVE).toList());
      eventListener.accept(logged);
      view.feed(logged);
    } catch (JournalUnavailableException retryable) {
      throw retryable;
    } catch (RuntimeException e) {
      failure =
          "it cannot apply the events after " + view.current().index() + ": " + e.getMessage();
      throw e;
    }
    for (StoredEvent event : events) {
      if (event.persistenceId().equals(TermOpened.PERSISTENCE_ID)) {
        elections.recordTermStart(event.writtenAt()); // a new Raft term
      }
    }
  }

  /** The error that has stopped the view until the daemon restarts; empty if there is none. */
  Optional<String> failure() {
    return Optional.ofNullable(failure);
  }
}
