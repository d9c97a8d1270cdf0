package io.skep.audit.undo;

import io.skep.model.EntityKind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The requests of one {@code docker stack deploy} or {@code docker stack rm}. Docker's client gives
 * them no common ID, so they are grouped by stack, user, order and closeness in time.
 *
 * @param requests in log order; at least one is for a service
 */
public record StackCommand(List<StackRequest> requests) {
  /** The longest gap within one command; allows for the client's registry lookup per service. */
  public static final Duration MAX_PAUSE = Duration.ofSeconds(30);

  /** Separates the stack's name from the first request's ID in {@link #id}. */
  public static final char ID_SEPARATOR = '@';

  public StackCommand {
    requests = List.copyOf(requests);
  }

  /** Groups requests, given in log order, into commands, ordered by their last request. */
  public static List<StackCommand> group(List<StackRequest> requests) {
    List<StackCommand> commands = new ArrayList<>();
    Map<List<String>, List<StackRequest>> open = new LinkedHashMap<>();
    for (StackRequest next : requests) {
      List<StackRequest> series =
          open.computeIfAbsent(List.of(next.stack(), next.principal()), key -> new ArrayList<>());
      series.add(next);
      List<StackRequest> ended = series.subList(0, startOfLastCommand(series));
      commands.add(new StackCommand(ended));
      ended.clear();
    }
    open.values().forEach(series -> commands.add(new StackCommand(series)));
    return commands.stream()
        .filter(each -> each.requests.stream().anyMatch(it -> it.kind() == EntityKind.SERVICE))
        .sorted(Comparator.comparingLong(each -> each.requests.getLast().index()))
        .toList();
  }

  /**
   * Returns the position at which the last request's command starts. If that request cannot follow
   * an earlier one, a new command started between the two, most likely after the longest pause.
   */
  private static int startOfLastCommand(List<StackRequest> series) {
    int last = series.size() - 1;
    if (last == 0 || pauseBefore(series, last).compareTo(MAX_PAUSE) > 0) {
      return last;
    }
    int start = last;
    for (int i = last; i > 0; i--) {
      if (pauseBefore(series, i).compareTo(pauseBefore(series, start)) > 0) {
        start = i;
      }
      if (!series.get(i - 1).mayPrecede(series.get(last))) {
        return start;
      }
    }
    return 0;
  }

  private static Duration pauseBefore(List<StackRequest> series, int position) {
    return Duration.between(series.get(position - 1).time(), series.get(position).time());
  }

  /** Returns an id such as {@code shop@mxwlj62p-13}. */
  public String id() {
    return stack() + ID_SEPARATOR + requests.getFirst().id();
  }

  public String stack() {
    return requests.getFirst().stack();
  }

  public String action() {
    return requests.stream().allMatch(StackRequest::removes) ? "rm" : "deploy";
  }
}
