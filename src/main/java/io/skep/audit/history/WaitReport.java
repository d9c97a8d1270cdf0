package io.skep.audit.history;

import io.skep.entity.move.Move;
import io.skep.entity.move.MoveSpec;
import io.skep.entity.service.Service;
import io.skep.entity.task.Task;
import io.skep.model.EntityKind;
import io.skep.model.MoveId;
import io.skep.model.ServiceId;
import io.skep.model.SlotData;
import io.skep.model.TaskId;
import io.skep.state.BlockedNodes;
import io.skep.state.LocalData;
import io.skep.state.LoggedEvent;
import io.skep.state.Moves;
import io.skep.state.SwarmView;
import io.skep.state.TaskWaits;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Adds to a report of {@code skep why} what tasks are waiting for, which no event records. */
public final class WaitReport {
  private WaitReport() {}

  /**
   * Returns the report with what its task is waiting for, if the wait is overdue. For a service,
   * also adds a task that does not stop or that blocks the update, and the last move of its local
   * volumes to another node. {@code last} is the newest event of the report.
   */
  public static CauseReport addTo(
      CauseReport report,
      SwarmView view,
      LoggedEvent last,
      Optional<ServiceId> service,
      Instant now) {
    // Each step appends to the reason, unless the reason already says the same.
    String reason = report.reason();
    Optional<Task> task =
        last.kind() == EntityKind.TASK
            ? view.task(new TaskId(last.id())).map(entry -> entry.value())
            : Optional.empty();
    String wait =
        task.filter(it -> it.status().err() == null && SlotStates.downNodeOf(view, it).isEmpty())
            .flatMap(it -> TaskWaits.overdueReason(view, it, now))
            .orElse("");
    if (!reason.contains(wait)) {
      reason += (reason.isEmpty() ? "" : ", ") + wait;
    }
    Optional<TaskId> stuck = service.flatMap(id -> TaskWaits.overdueToStop(view, id, now));
    if (stuck.isPresent() && !reason.contains(" has not stopped: ")) {
      Task stuckTask = view.task(stuck.get()).orElseThrow().value();
      DisplayNames names = new DisplayNames(view);
      reason +=
          "; %s%s has not stopped: %s"
              .formatted(
                  names.task(stuck.get(), stuckTask),
                  Optional.ofNullable(stuckTask.nodeId())
                      .map(id -> " on " + names.node(id))
                      .orElse(""),
                  TaskWaits.overdueReason(view, stuckTask, now).orElse(""));
    }
    if ((task.isEmpty() || stuck.isPresent()) && !reason.contains(" has not started: ")) {
      String existingReason = reason;
      reason += service.map(id -> blockedUpdate(view, id, now, existingReason)).orElse("");
    }
    String move = service.map(id -> describeLastMove(view, id)).orElse("");
    reason += (reason.isEmpty() || move.isEmpty() ? "" : "; ") + move;
    return new CauseReport(report.subject(), report.state(), reason, report.causes());
  }

  private static String describeLastMove(SwarmView view, ServiceId id) {
    String name = view.service(id).map(it -> it.value().name()).orElse("");
    Moves moves = view.shared().moves();
    for (MoveId each : moves.newestFirst()) {
      Move move = moves.get(each).orElseThrow().value();
      for (MoveSpec.Part part : move.spec().parts()) {
        // part() is the index of the part (group of volumes) that is moving now.
        boolean hasMoved = move.spec().parts().indexOf(part) < move.part();
        List<MoveSpec.Use> uses =
            part.uses().stream().filter(use -> use.service().equals(name)).toList();
        if (hasMoved
            && !uses.isEmpty()
            && uses.stream().noneMatch(use -> hasDataOn(view, use, part.to()))) {
          return ""; // The tasks have since left that node.
        }
        if ((hasMoved || move.remainingParts().contains(part)) && !uses.isEmpty()) {
          return "data %s from %s to %s (move %s)"
              .formatted(
                  hasMoved ? "were moved" : "are moving",
                  move.spec().from().hostname(),
                  part.to().hostname(),
                  DisplayNames.shortId(each.value()));
        }
      }
    }
    return "";
  }

  /** Whether the slot's last used volume has its "home" (its current data) on this host. */
  private static boolean hasDataOn(SwarmView view, MoveSpec.Use use, MoveSpec.Host host) {
    return view
        .shared()
        .homes()
        .of(use.service())
        .getOrDefault(use.slot(), SlotData.NONE)
        .homes()
        .stream()
        .limit(1)
        .anyMatch(location -> new LocalData(view).currentNode(location).equals(host.id()));
  }

  /** Describes a task that blocks the update, unless the existing reason already covers it. */
  private static String blockedUpdate(
      SwarmView view, ServiceId id, Instant now, String existingReason) {
    DisplayNames names = new DisplayNames(view);
    Optional<TaskId> waiting = TaskWaits.overdueToStart(view, id, now);
    if (waiting.isPresent()) {
      Task task = view.task(waiting.get()).orElseThrow().value();
      return TaskWaits.overdueReason(view, task, now)
          .filter(why -> !existingReason.contains(why))
          .map(why -> "; " + names.task(waiting.get(), task) + " has not started: " + why)
          .orElse("");
    }
    return view.service(id).map(it -> skippedNode(view, id, it.value(), names)).orElse("");
  }

  /** Names an unhealthy node that a global service's update has skipped; "" if there is none. */
  private static String skippedNode(
      SwarmView view, ServiceId id, Service service, DisplayNames names) {
    BlockedNodes unhealthyNodes = new BlockedNodes(view);
    return view.tasksOf(id).stream()
        .map(each -> view.task(each).orElseThrow().value())
        .filter(task -> task.slot() == 0 && task.isRunnable()) // global tasks that run or may yet
        .filter(task -> task.revision() < service.revision())
        .filter(task -> !task.spec().equals(service.spec().taskTemplate()))
        .flatMap(task -> Stream.ofNullable(task.nodeId()))
        .sorted()
        .flatMap(
            node ->
                view
                    .node(node)
                    .flatMap(it -> unhealthyNodes.blockingCondition(it.value(), service.spec()))
                    .stream()
                    .map(condition -> names.node(node) + " (" + condition.summary() + ")"))
        .findFirst()
        .map("; the task on %s is updated when that node has recovered"::formatted)
        .orElse("");
  }
}
