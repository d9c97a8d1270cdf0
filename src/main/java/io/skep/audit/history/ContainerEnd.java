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
 * Explains who or what has ended or paused the container of a task, from what its agent has seen
 * and from the requests that nodes have recorded.
 */
public final class ContainerEnd {
  /** How long before the end a signal is taken for its cause; a program may survive signals. */
  private static final Duration SIGNAL = Duration.ofMinutes(1);

  /** How much later than the end its cause may seem, as clocks differ. */
  private static final Duration SKEW = Duration.ofSeconds(2);

  /** How far the leader's clock may be behind that of a node. */
  private static final Duration CLOCKS = Duration.ofSeconds(10);

  /** The exit code after SIGKILL, which no other signal leads to. */
  private static final long KILLED = 137;

  /** How many of the latest records of a task are read, and how many are shown. */
  private static final int READ = 50;

  private static final int SHOWN = 4;

  /**
   * A request for a container.
   *
   * @param signal that of a kill; empty for SIGKILL and for other actions
   * @param written when it got into the log, which is after its response
   */
  private record Deed(
      String who, String action, String signal, Instant at, Instant written, boolean certain) {
    /** Whether this may be what the engine has seen. A program survives a reload or a restart. */
    boolean mayExplain(Ending ending, Instant end, boolean byForce) {
      Integer seen = byForce ? Integer.valueOf(Signals.KILL) : ending.signal();
      int sent = signal.isEmpty() ? Signals.KILL : Signals.number(signal);
      return at.isBefore(end.plus(SKEW))
          && switch (action) {
            case "kill" -> seen == null || sent == 0 || seen == sent;
            case "stop", "restart" -> ending.at() == null || written.plus(CLOCKS).isAfter(end);
            case "remove" -> true;
            default -> false;
          };
    }
  }

  private ContainerEnd() {}

  /**
   * Adds to a report what is known of the containers of its task and of the one that it replaced,
   * or of the task of its service that failed last.
   *
   * @param chain the one from which the report was made
   * @param before returns the view before the event with an index
   */
  public static CauseReport addTo(
      CauseReport report,
      SwarmView now,
      List<LoggedEvent> chain,
      LongFunction<SwarmView> before,
      Function<String, EntityEvents> events) {
    List<Line> lines = new ArrayList<>(report.because());
    Stream<TaskId> concerned =
        Stream.concat(chain.stream().flatMap(ContainerEnd::tasks), lastFailed(now, chain));
    for (TaskId id : concerned.distinct().limit(2).toList()) {
      SwarmView view = now.task(id).isPresent() ? now : lastWith(id, before, events).orElse(now);
      for (Line line :
          view.task(id)
              .map(
                  task ->
                      explain(
                          new DisplayNames(view),
                          id,
                          task.value(),
                          records(events, id),
                          now.horizon().time()))
              .orElse(List.of())) {
        long later = lines.stream().takeWhile(each -> each.time().isAfter(line.time())).count();
        lines.add((int) later, line);
      }
    }
    return new CauseReport(report.subject(), report.state(), report.reason(), lines);
  }

  /** Returns the latest failure of a chain's service since the command with which it ends. */
  private static Stream<TaskId> lastFailed(SwarmView now, List<LoggedEvent> chain) {
    return now.tasksOf(new ServiceId(chain.getFirst().id())).stream()
        .filter(id -> now.task(id).orElseThrow().index() > chain.getLast().index())
        .filter(id -> now.task(id).orElseThrow().value().outcome().hasLastOutput())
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

  /** Returns the view before a task was forgotten. */
  private static Optional<SwarmView> lastWith(
      TaskId id, LongFunction<SwarmView> before, Function<String, EntityEvents> events) {
    EntityEvents its = events.apply(EntityKind.TASK.persistenceId(id.value()));
    return its.between(its.last(), its.last())
        .filter(event -> !event.isEmptied())
        .findFirst()
        .map(event -> before.apply(event.index()));
  }

  /**
   * Returns the latest records about the container of a task, whenever they have arrived.
   *
   * @param events returns those of an entity by its persistence id
   */
  private static List<LoggedEvent> records(Function<String, EntityEvents> events, TaskId task) {
    return Stream.of(EntityKind.REQUEST, EntityKind.EXEC)
        .map(kind -> events.apply(kind.persistenceId(RequestServed.entityOf(task.value()))))
        .flatMap(
            its -> {
              long last = its.last();
              return last == 0 ? Stream.empty() : its.between(Math.max(1, last - READ), last);
            })
        .map(LoggedEvents::of)
        .toList();
  }

  /**
   * Returns lines for {@code skep why}, the latest first; none if the program ended by itself.
   *
   * @param horizon up to when the retention may have removed records
   */
  static List<Line> explain(
      DisplayNames names, TaskId id, Task task, List<LoggedEvent> records, Instant horizon) {
    NodeId node = task.nodeId();
    if (node == null) {
      return List.of();
    }
    String container =
        "the container of " + DisplayNames.brief(id.value()) + " on " + names.node(node);
    List<Deed> deeds =
        records.stream()
            .flatMap(each -> deed(names, node, each).stream())
            .sorted(Comparator.comparing(Deed::at).reversed())
            .toList();
    Ending ending = task.status().ending();
    Instant seen = task.state().isTerminal() ? task.status().timestamp() : null;
    Instant end = ending == null || ending.at() == null ? seen : ending.at();
    // If the agent or the kernel has ended it, no signal has.
    boolean isExplained = ending != null && !ending.cameFromOutside();
    List<Deed> telling = telling(deeds, isExplained ? null : end);
    List<Line> lines = new ArrayList<>();
    for (Deed deed : telling.subList(0, Math.min(SHOWN, telling.size()))) {
      boolean isSignal = !deed.signal().isEmpty() && Signals.number(deed.signal()) != Signals.KILL;
      String action = isSignal ? "send the signal " + deed.signal() + " to" : deed.action();
      String verb = deed.certain() ? RequestSummary.past(action) : "asked to " + action;
      lines.add(new Line(deed.at(), deed.who() + " " + verb + " " + container));
    }
    if (end != null && ending != null) {
      ContainerStatus exit = task.status().containerStatus();
      boolean byForce = exit != null && exit.exitCode() == KILLED;
      boolean named = telling.stream().anyMatch(it -> it.mayExplain(ending, end, byForce));
      observed(ending, container, named, end.minus(SIGNAL).isBefore(horizon))
          .ifPresent(text -> lines.add(new Line(end, text)));
    }
    return lines.stream().sorted(Comparator.comparing(Line::time).reversed()).toList();
  }

  /** Leaves out the pauses that were ended, and the signals that the program has survived. */
  private static List<Deed> telling(List<Deed> latestFirst, @Nullable Instant end) {
    List<Deed> telling = new ArrayList<>();
    boolean resumed = false;
    for (Deed deed : latestFirst) {
      boolean tells =
          switch (deed.action()) {
            case "unpause" -> false;
            case "pause" -> !resumed;
            case "kill" -> end != null && deed.at().isAfter(end.minus(SIGNAL));
            default -> true;
          };
      resumed |= deed.action().endsWith("pause");
      if (tells) {
        telling.add(deed);
      }
    }
    return telling;
  }

  private static Optional<String> observed(
      Ending ending, String container, boolean named, boolean mayBeLost) {
    Long limit = ending.memoryLimit();
    String atTheEngine =
        mayBeLost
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
          case STOPPED -> named ? null : container + " was stopped" + atTheEngine;
          case KILLED -> named ? null : container + " was killed" + atTheEngine;
          case REMOVED -> named ? null : container + " was removed" + atTheEngine;
          case ENGINE_STOPPED -> named ? null : container + " ended with its engine or host";
          case UNHEALTHY, UNKNOWN -> null;
        });
  }

  /** Only a request that the task's own node may have carried out counts. */
  private static Optional<Deed> deed(DisplayNames names, NodeId node, LoggedEvent logged) {
    String who = names.who(logged.recorded().meta().principal());
    Instant written = logged.recorded().meta().time();
    return switch (logged.recorded().event()) {
      case RequestServed it when node.value().equals(it.node()) && it.status() < 300 ->
          Optional.of(new Deed(who, it.action(), "", it.at(), written, it.status() != 0));
      case ContainerEntered it
          when node.value().equals(it.node()) && (it.status() == null || it.status() < 300) ->
          Optional.of(
              new Deed(
                  who,
                  it.action(),
                  it.command().isEmpty() ? "" : it.command().getFirst(),
                  Objects.requireNonNullElse(it.at(), written),
                  written,
                  !Objects.equals(it.status(), 0)));
      default -> Optional.empty();
    };
  }
}
