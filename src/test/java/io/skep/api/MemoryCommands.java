package io.skep.api;

import io.skep.api.gate.SwarmHistory;
import io.skep.entity.CommandResult;
import io.skep.entity.refusal.CommandRefused;
import io.skep.entity.retention.HistoryRemoved;
import io.skep.model.Meta;
import io.skep.simulation.InMemoryCommands;
import io.skep.state.DerivedStates;
import io.skep.state.LiveView;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.testdata.RemovedHistory;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * Commands to entities in memory, with the additions of the real router, and a log that can be
 * queried.
 */
final class MemoryCommands extends InMemoryCommands implements SwarmHistory {
  private final List<CommandRefused> refused = new ArrayList<>();
  private int horizon;

  MemoryCommands(LiveView view) {
    super(view);
  }

  @Override
  public Stream<LoggedEvent> of(String persistenceId) {
    return log().stream().filter(event -> event.persistenceId().equals(persistenceId));
  }

  @Override
  public List<LoggedEvent> eventsAfter(long index, int limit) {
    return left().stream().filter(event -> event.index() > index).limit(limit).toList();
  }

  private synchronized List<LoggedEvent> left() {
    return horizon == 0 ? log() : RemovedHistory.of(log(), horizon);
  }

  /** Removes the history of what is gone at an event, as the retention does. */
  synchronized void removeHistory(int until, Meta meta) {
    SwarmView then = SwarmView.empty().applyAll(log().subList(0, until));
    var _ =
        recordRetention(
            new HistoryRemoved(until, meta.time(), 0, 1, DerivedStates.extract(then)), meta);
    horizon = until;
  }

  synchronized List<CommandRefused> refused() {
    return List.copyOf(refused);
  }

  synchronized void refused(CommandRefused refusal) {
    refused.add(refusal);
  }

  @Override
  public CompletionStage<CommandResult> recordRefusal(
      String requestId, CommandRefused refusal, Meta meta) {
    refused(refusal);
    return CompletableFuture.completedFuture(new CommandResult.Done(true));
  }
}
