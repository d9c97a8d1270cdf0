package io.skep.audit.history;

import io.skep.audit.history.CauseReport.Line;
import io.skep.entity.access.ContainerEntered;
import io.skep.entity.request.RequestServed;
import io.skep.entity.task.Task;
import io.skep.entity.task.TaskEvent;
import io.skep.model.EntityKind;
import io.skep.model.NodeId;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.spec.ContainerStatus;
import io.skep.model.spec.Ending;
import io.skep.model.spec.Signals;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Explains who or what ended or paused a task's container, by combining the agent's observations
 * with the API requests that nodes have recorded in the audit log.
 */
public final class ContainerExitCause {
  /** The program is assumed to have survived a signal sent more than this before its exit. */
  private static final Duration SIGNAL_WINDOW = Duration.ofMinutes(1);

  /** How long after the exit a request may appear and still be its cause, due to clock skew. */
  private static final Duration MAX_CLOCK_SKEW = Duration.ofSeconds(2);

  private static final Duration MAX_LEADER_CLOCK_LAG = Duration.ofSeconds(10);

  /** The exit code that only SIGKILL produces. */
  private static final long SIGKILL_EXIT_CODE = 137;

  /** How many of a task's latest request events are read. */
  private static final int MAX_EVENTS_READ = 50;

  private static final int MAX_REQUESTS_SHOWN = 4;

  /**
   * An API request that acted on the container; confirmed if it is known to have succeeded. It is
   * logged after its response. {@code signal} is empty for SIGKILL and for actions other than kill.
   */
  private record ContainerRequest(
      String who,
      String action,
      String signal,
      Instant requestedAt,
      Instant loggedAt,
      boolean isConfirmed) {
    /** Whether this request may have caused the exit, and was not survived by the program. */
    boolean mayExplain(Ending ending, Instant end, boolean wasKilled) {
      Integer observedSignal = wasKilled ? Integer.valueOf(Signals.SIGKILL) : ending.signal();
      int sentSignal = signal.isEmpty() ? Signals.SIGKILL : Signals.number(signal); // 0: unknown
      return requestedAt.isBefore(end.plus(MAX_CLOCK_SKEW))
          && switch (action) {
            case "kill" ->
                observedSignal == null || sentSignal == 0 || observedSignal == sentSignal;
            case "stop", "restart" ->
                ending.at() == null || loggedAt.plus(MAX_LEADER_CLOCK_LAG).isAfter(end);
            case "remove" -> true;
            default -> false;
          };
    }
  }

  private ContainerExitCause() {}

  /**
   * Adds lines about the containers of the report's task and its predecessor, or of the service's
   * most recently failed task. A {@link SwarmView} is the swarm's state at one log index.
   *
   * @param chain the events from which the report was created, the latest first
   * @param viewBefore returns the swarm's state before the event with a given index
   */
  public static CauseReport addTo(
      CauseReport report,
      SwarmView now,
      List<LoggedEvent> chain,
      LongFunction<SwarmView> viewBefore,
      Function<String, EntityEvents> events) {
    List<Line> lines = new ArrayList<>(report.causes());
    Stream<TaskId> taskIds =
        Stream.concat(chain.stream().flatMap(ContainerExitCause::tasks), lastFailed(now, chain));
    for (TaskId id : taskIds.distinct().limit(2).toList()) {
      SwarmView view =
          now.task(id).isPresent() ? now : lastViewWith(id, viewBefore, events).orElse(now);
      for (Line line :
          view.task(id)
              .map(
                  task ->
                      explain(
                          new DisplayNames(view),
                          id,
                          task.value(),
                          requestEvents(events, id),
                          now.horizon().time())) // retention has removed nothing after this time
              .orElse(List.of())) {
        long position = lines.stream().takeWhile(each -> each.time().isAfter(line.time())).count();
        lines.add((int) position, line);
      }
    }
    return new CauseReport(report.subject(), report.state(), report.reason(), lines);
  }

  /** Returns the service's newest task that has failed since the chain's oldest event. */
  private static Stream<TaskId> lastFailed(SwarmView now, List<LoggedEvent> chain) {
    return now.tasksOf(new ServiceId(chain.getFirst().id())).stream()
        .filter(id -> now.task(id).orElseThrow().index() > chain.getLast().index())
        .filter(id -> now.task(id).orElseThrow().value().outcome().endedAbnormally())
        .max(Comparator.comparingLong(id -> now.task(id).orElseThrow().createdIndex()))
        .stream();
  }

  private static Stream<TaskId> tasks(LoggedEvent event) {
    return event.kind() != EntityKind.TASK
        ? Stream.empty()
        : Stream.concat(
            Stream.of(new TaskId(event.id())),
            event.recorded().event() instanceof TaskEvent.TaskCreated created
                ? Stream.ofNullable(created.replaces())
                : Stream.empty());
  }

  /** Returns the last view that contained a removed task. */
  private static Optional<SwarmView> lastViewWith(
      TaskId id, LongFunction<SwarmView> viewBefore, Function<String, EntityEvents> events) {
    EntityEvents entityEvents = events.apply(EntityKind.TASK.persistenceId(id.value()));
    return entityEvents
        .between(entityEvents.lastSequenceNr(), entityEvents.lastSequenceNr())
        .filter(event -> !event.isEmptied()) // retention has not erased its content
        .findFirst()
        .map(event -> viewBefore.apply(event.index()));
  }

  /** Returns the latest request events for a task's container, even those that were logged late. */
  private static List<LoggedEvent> requestEvents(
      Function<String, EntityEvents> events, TaskId task) {
    return Stream.of(EntityKind.REQUEST, EntityKind.EXEC)
        .map(kind -> events.apply(kind.persistenceId(RequestServed.entityIdOf(task.value()))))
        .flatMap(
            entityEvents -> {
              long last = entityEvents.lastSequenceNr();
              return last == 0
                  ? Stream.empty()
                  : entityEvents.between(Math.max(1, last - MAX_EVENTS_READ), last);
            })
        .map(LoggedEvents::of)
        .toList();
  }

  /**
   * Returns lines for {@code skep why}, the latest first; none if the program exited on its own.
   * Retention may have removed the request events up to {@code prunedUntil}.
   */
  static List<Line> explain(
      DisplayNames names,
      TaskId id,
      Task task,
      List<LoggedEvent> requestEvents,
      Instant prunedUntil) {
    NodeId node = task.nodeId();
    if (node == null) {
      return List.of();
    }
    String container =
        "the container of " + DisplayNames.shortId(id.value()) + " on " + names.node(node);
    List<ContainerRequest> requests =
        requestEvents.stream()
            .flatMap(each -> toRequest(names, node, each).stream())
            .sorted(Comparator.comparing(ContainerRequest::requestedAt).reversed())
            .toList();
    Ending ending = task.status().ending();
    Instant reportedEnd = task.state().isTerminal() ? task.status().timestamp() : null;
    Instant end = ending == null || ending.at() == null ? reportedEnd : ending.at();
    // If the agent or the kernel ended the container, no user's signal was the cause.
    boolean hasInternalCause = ending != null && !ending.hasExternalCause();
    List<ContainerRequest> relevant = relevantRequests(requests, hasInternalCause ? null : end);
    List<Line> lines = new ArrayList<>();
    for (ContainerRequest request :
        relevant.subList(0, Math.min(MAX_REQUESTS_SHOWN, relevant.size()))) {
      boolean isSignal =
          !request.signal().isEmpty() && Signals.number(request.signal()) != Signals.SIGKILL;
      String action = isSignal ? "send the signal " + request.signal() + " to" : request.action();
      String verb = request.isConfirmed() ? RequestSummary.pastTense(action) : "asked to " + action;
      lines.add(new Line(request.requestedAt(), request.who() + " " + verb + " " + container));
    }
    if (end != null && ending != null) {
      ContainerStatus exit = task.status().containerStatus();
      boolean wasKilled = exit != null && exit.exitCode() == SIGKILL_EXIT_CODE;
      boolean hasMatchingRequest =
          relevant.stream().anyMatch(it -> it.mayExplain(ending, end, wasKilled));
      describeEnding(
              ending, container, hasMatchingRequest, end.minus(SIGNAL_WINDOW).isBefore(prunedUntil))
          .ifPresent(text -> lines.add(new Line(end, text)));
    }
    return lines.stream().sorted(Comparator.comparing(Line::time).reversed()).toList();
  }

  /** Drops the pauses that were undone, and the signals that the program survived. */
  private static List<ContainerRequest> relevantRequests(
      List<ContainerRequest> latestFirst, @Nullable Instant end) {
    List<ContainerRequest> relevant = new ArrayList<>();
    boolean resumed = false;
    for (ContainerRequest request : latestFirst) {
      boolean isRelevant =
          switch (request.action()) {
            case "unpause" -> false;
            case "pause" -> !resumed;
            case "kill" -> end != null && request.requestedAt().isAfter(end.minus(SIGNAL_WINDOW));
            default -> true;
          };
      resumed |= request.action().endsWith("pause");
      if (isRelevant) {
        relevant.add(request);
      }
    }
    return relevant;
  }

  private static Optional<String> describeEnding(
      Ending ending, String container, boolean hasMatchingRequest, boolean requestsMayBeRemoved) {
    Long limit = ending.memoryLimit();
    String atTheEngine =
        requestsMayBeRemoved
            ? "; the retention has removed the records of requests from that time"
            : " at the engine itself: Skep has no record of a request for it";
    return Optional.ofNullable(
        switch (ending.kind()) {
          case OUT_OF_MEMORY ->
              "the kernel's OOM killer ended "
                  + container
                  + (limit == null
                      ? ", which had no memory limit"
                      : ": out of memory at its limit of " + (limit >> 20) + " MiB");
          case STOPPED -> hasMatchingRequest ? null : container + " was stopped" + atTheEngine;
          case KILLED -> hasMatchingRequest ? null : container + " was killed" + atTheEngine;
          case REMOVED -> hasMatchingRequest ? null : container + " was removed" + atTheEngine;
          case ENGINE_STOPPED ->
              hasMatchingRequest ? null : container + " ended with its engine or host";
          case UNHEALTHY, UNKNOWN -> null;
        });
  }

  /** Converts a request event, unless it failed or was served by a node other than the task's. */
  private static Optional<ContainerRequest> toRequest(
      DisplayNames names, NodeId node, LoggedEvent logged) {
    String who = names.principal(logged.recorded().meta().principal());
    Instant loggedAt = logged.recorded().meta().time();
    return switch (logged.recorded().event()) {
      case RequestServed it when node.value().equals(it.node()) && it.status() < 300 ->
          Optional.of(
              new ContainerRequest(who, it.action(), "", it.at(), loggedAt, it.status() != 0));
      // An exec, attach, copy or kill. The status 0 means that the outcome is unknown.
      case ContainerEntered it
          when node.value().equals(it.node()) && (it.status() == null || it.status() < 300) ->
          Optional.of(
              new ContainerRequest(
                  who,
                  it.action(),
                  it.command().isEmpty() ? "" : it.command().getFirst(),
                  Objects.requireNonNullElse(it.at(), loggedAt),
                  loggedAt,
                  !Objects.equals(it.status(), 0)));
      default -> Optional.empty();
    };
  }
}
