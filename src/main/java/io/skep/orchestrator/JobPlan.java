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
  private final ServiceContext context;
  private final RestartSupervisor restartSupervisor;
  private boolean mustWait; // no new tasks may start

  JobPlan(ServiceContext context) {
    this.context = context;
    this.restartSupervisor = new RestartSupervisor(context);
    this.mustWait = context.service().runsNoTasks(); // e.g. stopped, or not yet due
  }

  /** Plans a replicated job; returns whether this iteration may begin. */
  boolean plan(ReplicatedJob job) {
    plan(job, SlotTasks.byNumber(context.view(), context.id()), 0);
    return !mustWait;
  }

  /** Plans for the given slots. The first {@code completedSlots} slots are not among them. */
  void plan(ReplicatedJob job, List<SlotTasks> slots, long completedSlots) {
    long concurrent = orOne(job.maxConcurrent());
    long total = job.totalCompletions() == null ? concurrent : job.totalCompletions();
    Set<Long> usedSlots = new HashSet<>();
    long running = 0;
    for (SlotTasks slot : retireOtherIterations(slots)) {
      usedSlots.add(slot.slot().number());
      if (isRunning(slot) || willRunAgain(slot)) {
        running++;
      }
      restartSupervisor.reconcile(slot, false);
    }
    long maxCompletions =
        Math.min(context.limits().max(Limit.COMPLETIONS), context.limits().max(Limit.TASKS));
    long missing =
        context.allowedNewSlots(
            Math.min(
                concurrent - running,
                Math.min(total, maxCompletions) - completedSlots - usedSlots.size()));
    for (long number = completedSlots; missing > 0 && !mustWait; number++) {
      if (usedSlots.add(number)) {
        context.createAndStart(number, null, context.desiredStateIndex());
        missing--;
      }
    }
  }

  private static long orOne(@Nullable Long number) {
    return number == null || number == 0 ? 1 : number;
  }

  void planGlobal() {
    Set<NodeId> filledNodes = new HashSet<>();
    for (SlotTasks slot : retireOtherIterations(SlotTasks.byNode(context.view(), context.id()))) {
      NodeId node = slot.slot().node();
      if (node != null && isFilled(slot)) {
        filledNodes.add(node);
      }
      if (context.mustVacate(node) || context.isDrained(node)) { // vacate: e.g. down or removed
        long causeIndex =
            node == null ? context.desiredStateIndex() : context.vacateCauseIndex(node);
        slot.tasks().stream()
            .filter(task -> !task.hasEnded() && restartSupervisor.mustLeave(task))
            .forEach(task -> context.plan().setDesired(task, TaskState.SHUTDOWN, causeIndex));
      } else {
        restartSupervisor.reconcile(slot, false); // not start-first
      }
    }
    if (mustWait) {
      return;
    }
    Map<NodeId, Versioned<Node>> nodes = new TreeMap<>(context.view().nodes());
    BlockedNodes unhealthyNodes = new BlockedNodes(context.view());
    nodes.forEach(
        (id, node) -> {
          if (!filledNodes.contains(id)
              && node.value().isReady()
              && isEligible(id, node.value())
              && unhealthyNodes
                  .blockingCondition(node.value(), context.service().spec())
                  .isEmpty()) {
            // global tasks have slot 0
            context.createAndStart(0, id, Math.max(context.desiredStateIndex(), node.index()));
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
        && Eligibility.meetsConstraints(id, node, context.template().placement());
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
  private List<SlotTasks> retireOtherIterations(List<SlotTasks> slots) {
    List<SlotTasks> current = new ArrayList<>();
    long iteration = context.service().revision();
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
    boolean scheduled = Schedule.isSetOn(context.service().spec());
    boolean keepsHistory = scheduled || context.service().runsNoTasks();
    context
        .plan()
        .setDesired(
            task,
            keepsHistory ? TaskState.SHUTDOWN : TaskState.REMOVE,
            context.desiredStateIndex());
    if (scheduled || task.task().serviceLabels().containsKey(Schedule.LABEL)) {
      mustWait |= !context.hasStopped(task);
    }
  }
}
