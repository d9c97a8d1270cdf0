package io.skep.orchestrator;

import io.skep.entity.node.Node;
import io.skep.model.NodeId;
import io.skep.model.limit.Limit;
import io.skep.model.spec.ReplicatedJob;
import io.skep.model.spec.Schedule;
import io.skep.model.spec.TaskState;
import io.skep.state.BlockedNodes;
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
 * tasks of older ones. If a task has failed and may not restart, its slot stays empty. A task is
 * "wanted" until it is told to stop. Each command cites the log index of its causing event.
 *
 * <p>The older iterations of a scheduled job are its earlier runs. Their tasks are only stopped and
 * left to the {@link TaskReaper}, and a new run waits for them to stop.
 */
final class JobPlan {
  private final ServiceContext service;
  private final RestartSupervisor restartSupervisor;
  private boolean mustWait; // no new tasks may start

  JobPlan(ServiceContext service) {
    this.service = service;
    this.restartSupervisor = new RestartSupervisor(service);
    this.mustWait = service.service().runsNoTasks(); // e.g. stopped, or not yet due
  }

  /** Plans a replicated job; returns whether this iteration may begin. */
  boolean plan(ReplicatedJob job) {
    plan(job, SlotTasks.byNumber(service.view(), service.id()), 0);
    return !mustWait;
  }

  /** Plans for the given slots. The first {@code completedSlots} slots are not among them. */
  void plan(ReplicatedJob job, List<SlotTasks> slots, long completedSlots) {
    long concurrent = orOne(job.maxConcurrent());
    long total = job.totalCompletions() == null ? concurrent : job.totalCompletions();
    Set<Long> usedSlots = new HashSet<>();
    long running = 0;
    for (SlotTasks slot : ofThisIteration(slots)) {
      usedSlots.add(slot.slot().number());
      if (isRunning(slot) || willRunAgain(slot)) {
        running++;
      }
      restartSupervisor.reconcile(slot, false);
    }
    long maxCompletions =
        Math.min(service.limits().max(Limit.COMPLETIONS), service.limits().max(Limit.TASKS));
    long missing =
        service.allowedNewSlots(
            Math.min(
                concurrent - running,
                Math.min(total, maxCompletions) - completedSlots - usedSlots.size()));
    for (long number = completedSlots; missing > 0 && !mustWait; number++) {
      if (usedSlots.add(number)) {
        service.createAndStart(number, null, service.desiredStateIndex());
        missing--;
      }
    }
  }

  private static long orOne(@Nullable Long number) {
    return number == null || number == 0 ? 1 : number;
  }

  void planGlobal() {
    Set<NodeId> filledNodes = new HashSet<>();
    for (SlotTasks slot : ofThisIteration(SlotTasks.byNode(service.view(), service.id()))) {
      NodeId node = slot.slot().node();
      if (node != null && isFilled(slot)) {
        filledNodes.add(node);
      }
      if (service.mustVacate(node) || service.isDrained(node)) { // vacate: e.g. down or removed
        long causeIndex =
            node == null ? service.desiredStateIndex() : service.vacateCauseIndex(node);
        slot.tasks().stream()
            .filter(task -> !task.hasEnded() && restartSupervisor.mustLeave(task))
            .forEach(task -> service.plan().setDesired(task, TaskState.SHUTDOWN, causeIndex));
      } else {
        restartSupervisor.reconcile(slot, false); // not start-first
      }
    }
    if (mustWait) {
      return;
    }
    Map<NodeId, Versioned<Node>> nodes = new TreeMap<>(service.view().nodes());
    BlockedNodes sickNodes = new BlockedNodes(service.view());
    nodes.forEach(
        (id, node) -> {
          if (!filledNodes.contains(id)
              && node.value().isReady()
              && isEligible(id, node.value())
              && sickNodes.blockingCondition(node.value(), service.service().spec()).isEmpty()) {
            // global tasks have slot 0
            service.createAndStart(0, id, Math.max(service.desiredStateIndex(), node.index()));
          }
        });
  }

  /** Whether a task in the slot has run to its own end or still may; stopped tasks do not count. */
  private static boolean isFilled(SlotTasks slot) {
    return slot.tasks().stream()
        .anyMatch(task -> task.isWanted() || task.task().outcome().countsAsJobRun());
  }

  private boolean isEligible(NodeId id, Node node) {
    return node.isActive()
        && Eligibility.meetsConstraints(id, node, service.template().placement());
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
    List<SlotTasks> current = new ArrayList<>();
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
        current.add(new SlotTasks(slot.slot(), tasks));
      }
    }
    return current;
  }

  private void retire(SlotTask task) {
    boolean scheduled = Schedule.isSetOn(service.service().spec());
    boolean keepsHistory = scheduled || service.service().runsNoTasks();
    service
        .plan()
        .setDesired(
            task,
            keepsHistory ? TaskState.SHUTDOWN : TaskState.REMOVE,
            service.desiredStateIndex());
    if (scheduled || task.task().serviceLabels().containsKey(Schedule.LABEL)) {
      mustWait |= !service.hasStopped(task);
    }
  }
}
