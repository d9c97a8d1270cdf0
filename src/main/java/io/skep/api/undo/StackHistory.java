package io.skep.api.undo;

import io.skep.api.gate.SwarmHistory;
import io.skep.audit.history.EntityEvents;
import io.skep.audit.history.EventSight;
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
 * that one {@code docker stack deploy} or {@code docker stack rm} sent.
 *
 * @param sight restricts the search to the events that the client may see
 */
record StackHistory(SwarmHistory history, EventSight sight, long last) {
  /** Returns the commands that ended at or after the given time. */
  List<StackCommand> since(Instant time) {
    List<StackRequest> found = new ArrayList<>();
    for (long until = last; until > history.archived(); until -= SwarmHistory.PAGE) {
      Instant reached = readPage(until, stack -> true, found);
      if (reached.isBefore(time.minus(StackCommand.PAUSE)) && isWhole(found, reached)) {
        break;
      }
    }
    return StackCommand.among(found).stream()
        .filter(command -> !command.requests().getLast().time().isBefore(time))
        .toList();
  }

  /** Returns the stack's newest command that matches the filter. */
  Optional<StackCommand> newest(String stack, Predicate<StackCommand> wanted) {
    return newest(stack, wanted, 0);
  }

  /** Returns the newest matching command, if it ended after the event at {@code afterIndex}. */
  Optional<StackCommand> newest(String stack, Predicate<StackCommand> wanted, long after) {
    List<StackRequest> found = new ArrayList<>();
    for (long until = last;
        until > Math.max(after, history.archived());
        until -= SwarmHistory.PAGE) {
      Instant reached = readPage(until, stack::equals, found);
      if (isWhole(found, reached) && StackCommand.among(found).stream().anyMatch(wanted)) {
        break;
      }
    }
    return StackCommand.among(found).reversed().stream()
        .filter(wanted)
        .findFirst()
        .filter(command -> command.requests().getLast().index() > after);
  }

  /** Whether any request of the command changed an object, rather than resending its spec. */
  boolean changesSomething(StackCommand command) {
    return command.requests().stream()
        .map(request -> history.after(request.index() - 1, 1).getFirst())
        .anyMatch(event -> !StackRequest.specIn(event).equals(lastSpec(event)));
  }

  /** Whether every request only scaled a service, as {@code docker service scale} does. */
  boolean onlyScales(StackCommand command) {
    return command.requests().stream()
        .map(request -> history.after(request.index() - 1, 1).getFirst())
        .allMatch(
            event ->
                StackRequest.specIn(event).orElse(null) instanceof ServiceSpec next
                    && lastSpec(event).orElse(null) instanceof ServiceSpec before
                    && !before.equals(next)
                    && before.withMode(next.mode()).equals(next));
  }

  /** Whether the search has gone back far enough to have all requests of the commands found. */
  private static boolean isWhole(List<StackRequest> found, Instant reached) {
    return found.isEmpty() || reached.isBefore(found.getFirst().time().minus(StackCommand.PAUSE));
  }

  /**
   * Prepends the stack requests of the log page that ends at index {@code until} to {@code found}.
   * Returns the time of the page's first event.
   */
  private Instant readPage(long until, Predicate<String> stacks, List<StackRequest> found) {
    List<StackRequest> here = new ArrayList<>();
    Instant began = Instant.MAX;
    for (long read = Math.max(history.archived(), until - SwarmHistory.PAGE); read < until; ) {
      List<LoggedEvent> events = history.after(read, (int) (until - read));
      for (LoggedEvent event : events) {
        if (event.index() <= until) {
          began = began.equals(Instant.MAX) ? event.recorded().meta().time() : began;
          StackRequest.of(event, this::lastSpec)
              .filter(request -> stacks.test(request.stack()) && sight.seesWholly(event))
              .ifPresent(here::add);
        }
      }
      read = events.isEmpty() ? until : events.getLast().index();
    }
    found.addAll(0, here);
    return began;
  }

  /** Returns the spec that the event's object had before the event. */
  private Optional<Record> lastSpec(LoggedEvent event) {
    EntityEvents events = history.eventsOf(event.persistenceId());
    return events
        .backFrom(
            events.last(),
            1,
            stored ->
                stored.index() < event.index()
                    ? StackRequest.specIn(LoggedEvents.of(stored))
                    : Optional.<Record>empty())
        .findFirst();
  }
}
