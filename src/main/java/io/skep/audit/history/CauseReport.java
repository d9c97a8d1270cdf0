package io.skep.audit.history;

import io.skep.entity.node.Node;
import io.skep.entity.node.NodeState;
import io.skep.entity.task.OneOffTasks;
import io.skep.entity.task.Task;
import io.skep.entity.task.TaskEvent;
import io.skep.model.EmptiedEvent;
import io.skep.model.EntityKind;
import io.skep.model.NodeId;
import io.skep.model.OneOffNames;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.display.SecretMasking;
import io.skep.model.spec.TaskState;
import io.skep.state.BlockedNodes;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongFunction;
import java.util.stream.Collectors;

/**
 * Explains an object's state to a user, as in {@code skep why}. Omits routine task events. A view
 * is the swarm's state after some event; retention has removed the history before its horizon.
 *
 * @param subject the object's display name
 * @param state its current state; may be empty
 * @param reason what is wrong; empty if nothing is
 * @param causes the latest first
 */
public record CauseReport(String subject, String state, String reason, List<Line> causes) {
  public record Line(Instant time, String text) {}

  public CauseReport {
    causes = List.copyOf(causes);
  }

  /**
   * Creates the report for a non-empty chain: an object's last event, followed by its causes.
   * {@code viewBefore} returns the view before the event with a given index.
   */
  public static CauseReport of(
      SwarmView now,
      List<LoggedEvent> chain,
      LongFunction<SwarmView> viewBefore,
      SecretMasking masking) {
    LoggedEvent last = chain.getFirst();
    if (last.recorded().event() instanceof EmptiedEvent) { // retention has removed its content
      return new CauseReport(
          last.kind() + " " + DisplayNames.shortId(last.id()),
          now.isGone(last.persistenceId()) ? "removed" : "",
          "the retention has removed the content of its events",
          List.of());
    }
    if (last.recorded().event() instanceof TaskEvent) {
      TaskId id = new TaskId(last.id());
      SwarmView taskView = now.task(id).isPresent() ? now : viewBefore.apply(last.index());
      Optional<Task> task = taskView.task(id).map(Versioned::value);
      if (task.isPresent()) {
        String reason = EventSummary.failureReason(task.get().status());
        CauseReport report =
            of(
                taskView,
                new DisplayNames(withNode(taskView, id, viewBefore)),
                id,
                task.get(),
                lines(now, chain, reason, viewBefore, masking));
        return now.task(id).isPresent() ? report : report.asRemoved(task.get());
      }
    }
    EventSummary eventSummary = EventSummary.of(viewBefore.apply(last.index()), last);
    return new CauseReport(
        eventSummary.subject(),
        state(now, last),
        reason(now, last),
        lines(now, chain, "", viewBefore, masking));
  }

  /** Returns a view that contains the task's node, even if the node has since been removed. */
  private static SwarmView withNode(SwarmView view, TaskId id, LongFunction<SwarmView> viewBefore) {
    Versioned<Task> task = view.task(id).orElseThrow();
    NodeId node = task.value().nodeId();
    return node == null
            || view.node(node).isPresent()
            || task.createdIndex() <= view.horizon().index()
        ? view
        : viewBefore.apply(task.createdIndex());
  }

  private static CauseReport of(
      SwarmView view, DisplayNames displayNames, TaskId id, Task task, List<Line> causes) {
    NodeId node = task.nodeId();
    return new CauseReport(
        displayNames.task(id, task) + (node == null ? "" : " on " + displayNames.node(node)),
        task.state().toString(),
        reason(view, task),
        causes);
  }

  /** Reports a removed task as "removed" if its last known state was not terminal. */
  private CauseReport asRemoved(Task task) {
    return new CauseReport(subject, task.state().isTerminal() ? state : "removed", reason, causes);
  }

  private static String reason(SwarmView view, Task task) {
    return SlotStates.downNodeOf(view, task)
        .map(node -> "its node is down: " + node.status().message())
        .or(() -> unreachableNodeReason(view, task))
        .or(() -> nodeConditionReason(view, task))
        .or(() -> DrainCauses.reason(view, task))
        .orElseGet(() -> EventSummary.failureReason(task.status()));
  }

  /** Describes the health problem of the task's node that keeps it from starting or stopping. */
  private static Optional<String> nodeConditionReason(SwarmView view, Task task) {
    boolean usesNetworks = BlockedNodes.usesNetworks(task.spec(), task.endpoint());
    return Optional.ofNullable(task.nodeId())
        .filter(_ -> !task.state().isTerminal())
        .filter(_ -> !task.isRunning())
        .flatMap(view::node)
        .flatMap(node -> BlockedNodes.preventingStart(node.value(), usesNetworks).findFirst())
        .map(condition -> condition.summary() + " on its node: " + condition.message());
  }

  private static Optional<String> unreachableNodeReason(SwarmView view, Task task) {
    return Optional.ofNullable(task.nodeId())
        .filter(_ -> task.state() != TaskState.RUNNING && !task.state().isTerminal())
        .flatMap(view::node)
        .filter(node -> NodeState.UNKNOWN.is(node.value().status().state()))
        .map(_ -> "its node does not answer");
  }

  /**
   * Like {@link #withTaskCount}, but for a service: the report also says how many of its tasks run.
   */
  public static CauseReport ofService(
      SwarmView now,
      List<LoggedEvent> chain,
      LongFunction<SwarmView> viewBefore,
      SecretMasking masking) {
    CauseReport report = of(now, chain, viewBefore, masking);
    LoggedEvent last = chain.getFirst();
    Optional<ServiceId> service =
        last.kind() == EntityKind.SERVICE
            ? Optional.of(new ServiceId(last.id())).filter(id -> now.service(id).isPresent())
            : now.task(new TaskId(last.id())).map(task -> task.value().serviceId());
    return service
        .map(id -> report.withTaskCount(now, id, last.kind() == EntityKind.TASK))
        .orElse(report);
  }

  private CauseReport withTaskCount(SwarmView now, ServiceId service, boolean startsWithTask) {
    SlotStates slots = SlotStates.of(now, service);
    long all = slots.running() + slots.missing().size();
    String count = slots.running() + " of " + all + (all == 1 ? " task runs" : " tasks run");
    String summary = all == 0 ? "no task runs" : count;
    String task = "; " + subject + ": " + state + (reason.isEmpty() ? "" : ", " + reason);
    return new CauseReport(
        "service " + new DisplayNames(now).service(service),
        "",
        summary + (startsWithTask ? task : ""),
        startsWithTask ? causes.stream().map(this::withSubject).toList() : causes);
  }

  private Line withSubject(Line line) {
    return line.text().startsWith("it replaced ")
        ? new Line(line.time(), subject + line.text().substring("it".length()))
        : line;
  }

  /** Returns the status message of a node that is not ready or is unhealthy; otherwise "". */
  private static String reason(SwarmView now, LoggedEvent last) {
    return now.node(new NodeId(last.id()))
        .map(Versioned::value)
        .filter(node -> !node.isReady() || !node.conditions().isEmpty())
        .flatMap(Node::statusMessage)
        .orElse("");
  }

  private static String state(SwarmView now, LoggedEvent last) {
    return switch (last.kind()) {
      case NODE ->
          now.node(new NodeId(last.id())).map(each -> state(each.value())).orElse("removed");
      case SERVICE, TASK, NETWORK, SECRET, CONFIG ->
          now.isGone(last.persistenceId()) ? "removed" : "";
      default -> "";
    };
  }

  private static String state(Node node) {
    String state = node.status().state();
    return node.isActive() ? state : state + ", " + node.spec().availability();
  }

  /** Describes the events, newest first; a run of task replacements becomes at most two lines. */
  private static List<Line> lines(
      SwarmView now,
      List<LoggedEvent> chain,
      String reason,
      LongFunction<SwarmView> viewBefore,
      SecretMasking masking) {
    Set<Long> serviceChangeCauses = causesOfChanges(chain);
    List<Line> lines = new ArrayList<>();
    int replacements = 0;
    Instant firstReplacedAt = Instant.MIN;
    for (LoggedEvent event :
        chain.stream().sorted(Comparator.comparingLong(LoggedEvent::index).reversed()).toList()) {
      Instant time = event.recorded().meta().time();
      switch (event.recorded().event()) {
        case TaskEvent.TaskCreated created when created.replaces() != null -> {
          firstReplacedAt = time;
          if (replacements++ == 0) {
            LoggedEvent last = chain.getFirst();
            boolean isOtherTask = last.kind() == EntityKind.TASK && !last.id().equals(event.id());
            String who = isOtherTask ? DisplayNames.shortId(event.id()) : "it";
            lines.add(
                new Line(
                    time,
                    who + describeReplacement(viewBefore.apply(event.index()), created, reason)));
          }
        }
        case TaskEvent.TaskCreated created when OneOffNames.isOneOff(created.serviceId()) -> {
          String who =
              new DisplayNames(viewBefore.apply(event.index()))
                  .principal(event.recorded().meta().principal());
          lines.add(
              new Line(
                  time, who + " ran " + masking.maskCommandLine(OneOffTasks.command(created))));
        }
        case TaskEvent routine
            when !serviceChangeCauses.contains(event.index())
                && !CauseChain.leavesVolumesBehind(event) -> {}
        default -> {
          if (replacements > 1) {
            lines.add(
                earlierReplacementsLine(
                    firstReplacedAt, replacements, event.index() <= now.horizon().index()));
          }
          replacements = 0;
          EventSummary summary = EventSummary.of(viewBefore.apply(event.index()), event, masking);
          String restoreText = CauseOfEvent.isRestore(event) ? " restored the swarm: " : "";
          lines.add(
              new Line(
                  time,
                  (restoreText.isEmpty() ? "" : summary.actor() + restoreText)
                      + summary.sentence()));
        }
      }
    }
    if (replacements > 1) {
      lines.add(earlierReplacementsLine(firstReplacedAt, replacements, now.horizon().index() > 0));
    }
    return lines;
  }

  /** Returns the indexes of the events that caused a service change, such as a task's failure. */
  private static Set<Long> causesOfChanges(List<LoggedEvent> chain) {
    return chain.stream()
        .filter(event -> event.kind() == EntityKind.SERVICE)
        .flatMap(event -> event.recorded().meta().cause().eventIndex().stream().boxed())
        .collect(Collectors.toSet());
  }

  /** Summarizes earlier task replacements. If history is truncated, the count is a minimum. */
  private static Line earlierReplacementsLine(
      Instant since, int replacements, boolean mayBeTruncated) {
    String count =
        replacements > CauseChain.MAX_REPLACEMENTS
            ? "at least " + CauseChain.MAX_REPLACEMENTS
            : (mayBeTruncated ? "at least " : "") + (replacements - 1);
    return new Line(
        since, count + (replacements == 2 ? " more was" : " more were") + " replaced before it");
  }

  private static String describeReplacement(
      SwarmView viewBefore, TaskEvent.TaskCreated created, String reason) {
    TaskId old = Objects.requireNonNull(created.replaces());
    String start = " replaced " + DisplayNames.shortId(old.value());
    Optional<Task> oldTask = viewBefore.task(old).map(Versioned::value);
    if (oldTask.isEmpty()) {
      return start;
    }
    String why = EventSummary.failureReason(oldTask.get().status());
    NodeId node = oldTask.get().nodeId();
    String state = ", " + oldTask.get().state();
    if (why.isEmpty()) {
      return start + state + (node == null ? "" : " on " + new DisplayNames(viewBefore).node(node));
    }
    return start + state + (why.equals(reason) ? " for the same reason" : ": " + why);
  }
}
