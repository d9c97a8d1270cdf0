package io.skep.api.undo;

import io.skep.api.gate.SwarmHistory;
import io.skep.audit.history.EntityEvents;
import io.skep.audit.history.EventVisibility;
import io.skep.audit.history.LoggedEvents;
import io.skep.audit.undo.StackCommand;
import io.skep.audit.undo.StackRequest;
import io.skep.model.spec.ServiceSpec;
import io.skep.state.LoggedEvent;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Searches the event log on disk, newest page first, for stack commands: the groups of requests
 * that one {@code docker stack deploy} or {@code docker stack rm} sent, each at most {@code
 * MAX_PAUSE} after the last. Finds only the unarchived events that the client may see.
 */
record StackHistory(SwarmHistory history, EventVisibility visibility, long lastIndex) {
  /** Returns the commands that ended at or after the given time. */
  List<StackCommand> since(Instant time) {
    List<StackRequest> found = new ArrayList<>();
    for (long until = lastIndex;
        until > history.lastArchivedIndex();
        until -= SwarmHistory.PAGE_SIZE) {
      Instant pageStart = readPage(until, stack -> true, found);
      if (pageStart.isBefore(time.minus(StackCommand.MAX_PAUSE)) && isComplete(found, pageStart)) {
        break;
      }
    }
    return StackCommand.group(found).stream()
        .filter(command -> !command.requests().getLast().time().isBefore(time))
        .toList();
  }

  Optional<StackCommand> newest(String stack, Predicate<StackCommand> filter) {
    return newest(stack, filter, 0);
  }

  /** Returns the newest matching command, if it ended after the event at {@code afterIndex}. */
  Optional<StackCommand> newest(String stack, Predicate<StackCommand> filter, long afterIndex) {
    List<StackRequest> found = new ArrayList<>();
    for (long until = lastIndex;
        until > Math.max(afterIndex, history.lastArchivedIndex());
        until -= SwarmHistory.PAGE_SIZE) {
      Instant pageStart = readPage(until, stack::equals, found);
      if (isComplete(found, pageStart) && StackCommand.group(found).stream().anyMatch(filter)) {
        break;
      }
    }
    return StackCommand.group(found).reversed().stream()
        .filter(filter)
        .findFirst()
        .filter(command -> command.requests().getLast().index() > afterIndex);
  }

  /** Whether any request of the command changed an object, rather than resending its spec. */
  boolean changesSomething(StackCommand command) {
    return command.requests().stream()
        .map(request -> history.eventsAfter(request.index() - 1, 1).getFirst())
        .anyMatch(event -> !StackRequest.specIn(event).equals(previousSpec(event)));
  }

  /** Whether every request only scaled a service, as {@code docker service scale} does. */
  boolean onlyScales(StackCommand command) {
    return command.requests().stream()
        .map(request -> history.eventsAfter(request.index() - 1, 1).getFirst())
        .allMatch(
            event ->
                StackRequest.specIn(event).orElse(null) instanceof ServiceSpec next
                    && previousSpec(event).orElse(null) instanceof ServiceSpec before
                    && !before.equals(next)
                    && before.withMode(next.mode()).equals(next));
  }

  /** Whether the search has gone back far enough to have all requests of the commands found. */
  private static boolean isComplete(List<StackRequest> found, Instant pageStart) {
    return found.isEmpty()
        || pageStart.isBefore(found.getFirst().time().minus(StackCommand.MAX_PAUSE));
  }

  /** Prepends the requests of the page ending at {@code until}; returns the page's start time. */
  private Instant readPage(long until, Predicate<String> stackFilter, List<StackRequest> found) {
    List<StackRequest> inPage = new ArrayList<>();
    Instant pageStart = Instant.MAX;
    for (long cursor = Math.max(history.lastArchivedIndex(), until - SwarmHistory.PAGE_SIZE);
        cursor < until; ) {
      List<LoggedEvent> events = history.eventsAfter(cursor, (int) (until - cursor));
      for (LoggedEvent event : events) {
        if (event.index() <= until) {
          pageStart = pageStart.equals(Instant.MAX) ? event.recorded().meta().time() : pageStart;
          StackRequest.of(event, this::previousSpec)
              .filter(
                  request ->
                      stackFilter.test(request.stack()) && visibility.canSeeBeforeAndAfter(event))
              .ifPresent(inPage::add);
        }
      }
      cursor = events.isEmpty() ? until : events.getLast().index();
    }
    found.addAll(0, inPage);
    return pageStart;
  }

  private Optional<Record> previousSpec(LoggedEvent event) {
    EntityEvents events = history.eventsOf(event.persistenceId());
    return events
        .backwardsFrom(
            events.lastSequenceNr(),
            1,
            stored ->
                stored.index() < event.index()
                    ? StackRequest.specIn(LoggedEvents.of(stored))
                    : Optional.<Record>empty())
        .findFirst();
  }
}
