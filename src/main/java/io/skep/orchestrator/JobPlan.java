package io.skep.orchestrator;

import io.skep.entity.node.Node;
import io.skep.model.NodeId;
import io.skep.model.limit.Limit;
import io.skep.model.spec.ReplicatedJob;
import io.skep.model.spec.Schedule;
import io.skep.model.spec.TaskState;
import io.skep.state.SickNodes;
import io.skep.state.Versioned;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Plans a job, whose tasks run to completion. Each update starts a new iteration, and removes the
 * tasks of older ones. If a task has failed and may not restart, its slot stays empty.
 *
 * <p>The older iterations of a scheduled job are its earlier runs. Their tasks are only stopped and
 * left to the {@link TaskReaper}, and a new run waits for them to stop.
 */
final class JobPlan {
  private final ServiceContext service;
  private final RestartSupervisor restartSupervisor;
  private boolean waits;

  JobPlan(ServiceContext service) {
    this.service = service;
    this.restartSupervisor = new RestartSupervisor(service);
    this.waits = service.service().rests();
  }

  /** Plans a replicated job; returns whether this iteration may begin. */
  boolean draft(ReplicatedJob job) {
    draft(job, SlotTasks.byNumber(service.view(), service.id()), 0);
    return !waits;
  }

  /** Plans for the given slots, which exclude the first {@code done} completed ones. */
  void draft(ReplicatedJob job, List<SlotTasks> slots, long done) {
    long concurrent = orOne(job.maxConcurrent());
    long total = job.totalCompletions() == null ? concurrent : job.totalCompletions();
    Set<Long> taken = new HashSet<>();
    long running = 0;
    for (SlotTasks slot : ofThisIteration(slots)) {
      taken.add(slot.slot().number());
      if (isRunning(slot) || willRunAgain(slot)) {
        running++;
      }
      restartSupervisor.tend(slot, false);
    }
    long most =
        Math.min(service.limits().most(Limit.COMPLETIONS), service.limits().most(Limit.TASKS));
    long missing =
        service.addable(
            Math.min(concurrent - running, Math.min(total, most) - done - taken.size()));
    for (long number = done; missing > 0 && !waits; number++) {
      if (taken.add(number)) {
        service.createFirst(number, null, service.desiredIndex());
        missing--;
      }
    }
  }

  private static long orOne(@Nullable Long number) {
    return number == null || number == 0 ? 1 : number;
  }

  void draftGlobal() {
    Set<NodeId> filled = new HashSet<>();
    for (SlotTasks slot : ofThisIteration(SlotTasks.byNode(service.view(), service.id()))) {
      NodeId node = slot.slot().node();
      if (node != null && isFilled(slot)) {
        filled.add(node);
      }
      if (service.isInvalid(node) || service.isDrained(node)) {
        long cause = node == null ? service.desiredIndex() : service.causeOfInvalid(node);
        slot.tasks().stream()
            .filter(task -> !task.hasEnded() && restartSupervisor.mustLeave(task))
            .forEach(task -> service.draft().desire(task, TaskState.SHUTDOWN, cause));
      } else {
        restartSupervisor.tend(slot, false);
      }
    }
    if (waits) {
      return;
    }
    Map<NodeId, Versioned<Node>> nodes = new TreeMap<>(service.view().nodes());
    SickNodes sickNodes = new SickNodes(service.view());
    nodes.forEach(
        (id, node) -> {
          if (!filled.contains(id)
              && node.value().isReady()
              && isEligible(id, node.value())
              && sickNodes.blocking(node.value(), service.service().spec()).isEmpty()) {
            service.createFirst(0, id, Math.max(service.desiredIndex(), node.index()));
          }
        });
  }

  /** Whether a task in the slot has run to its own end or still may; stopped tasks do not count. */
  private static boolean isFilled(SlotTasks slot) {
    return slot.tasks().stream()
        .anyMatch(task -> task.isWanted() || task.task().outcome().countsAsRun());
  }

  private boolean isEligible(NodeId id, Node node) {
    return node.isActive() && Eligibility.meets(id, node, service.template().placement());
  }

  private static boolean isRunning(SlotTasks slot) {
    return slot.tasks().stream().anyMatch(task -> task.isWanted() && !task.hasEnded());
  }

  /** Whether the slot's last task is about to be replaced, so that the slot counts as running. */
  private boolean willRunAgain(SlotTasks slot) {
    SlotTask newest = slot.newest();
    return newest.isWanted()
        && newest.task().state() != TaskState.COMPLETE
        && restartSupervisor.mayRestart(slot, newest);
  }

  /** Returns the slots with only this iteration's tasks, and stops or removes the other tasks. */
  private List<SlotTasks> ofThisIteration(List<SlotTasks> slots) {
    List<SlotTasks> present = new ArrayList<>();
    long iteration = service.service().revision();
    for (SlotTasks slot : slots) {
      List<SlotTask> tasks = new ArrayList<>();
      for (SlotTask task : slot.tasks()) {
        if (task.task().revision() == iteration && task.task().desired() != TaskState.REMOVE) {
          tasks.add(task);
        } else {
          retire(task);
        }
      }
      if (!tasks.isEmpty()) {
        present.add(new SlotTasks(slot.slot(), tasks));
      }
    }
    return present;
  }

  private void retire(SlotTask task) {
    boolean scheduled = Schedule.isAsked(service.service().spec());
    boolean stays = scheduled || service.service().rests();
    service
        .draft()
        .desire(task, stays ? TaskState.SHUTDOWN : TaskState.REMOVE, service.desiredIndex());
    if (scheduled || task.task().serviceLabels().containsKey(Schedule.LABEL)) {
      waits |= !service.hasStopped(task);
    }
  }
}
