package io.skep.simulation;

import java.util.ArrayList;
import java.util.List;

/**
 * A defect that is applied to a copy of the product, to check that the simulation detects it. Each
 * text must occur exactly once in its file, and is replaced.
 */
record Mutation(String name, List<Patch> patches) {
  /**
   * One replacement in a file.
   *
   * @param file its path, starting from {@code io/skep}
   */
  record Patch(String file, String text, String by) {}

  static Mutation of(String name, String file, String text, String by) {
    return new Mutation(name, List.of(new Patch(file, text, by)));
  }

  Mutation and(String file, String text, String by) {
    List<Patch> more = new ArrayList<>(patches);
    more.add(new Patch(file, text, by));
    return new Mutation(name, more);
  }

  /**
   * Returns all defects: first those that Swarm has (section 7 of its semantics), then possible
   * regressions.
   */
  static List<Mutation> all() {
    return List.of(
        of(
            "a global job's MaxAttempts is never enforced",
            "orchestrator/RestartSupervisor",
            "if (maxAttempts == 0 ||",
            "if (maxAttempts == 0 || service.service().spec().mode().globalJob() != null ||"),
        of(
            "one service's tasks change another's path",
            "orchestrator/SlotTasks",
            "for (TaskId id : view.tasksOf(service)) {",
            "for (TaskId id : view.allTasks().keySet()) {"),
        of(
            "a slot does not wait for its data",
            "scheduler/DataLocality",
            "return now.isBefore(until)",
            "return false"),
        of(
            "a move keeps quiet about the data",
            "scheduler/DataLocality",
            "!target.equals(nodeOf(home))",
            "false"),
        of(
            "the reaper skips jobs",
            "orchestrator/TaskReaper",
            "reapRemoved(slot, builder);",
            "if (service != null && service.spec().runsToCompletion()) continue;"
                + " reapRemoved(slot, builder);"),
        of(
            "the updater waits without limit for RUNNING",
            "orchestrator/UpdateTimeout",
            "this.timeout = UpdateDeadline.of(context.service().spec());",
            "this.timeout = Optional.empty();"),
        of(
                "restart history is lost on failover",
                "orchestrator/RestartSupervisor",
                "return history.restarts().size();",
                "return history.restarts().stream().filter(time -> !time.isBefore("
                    + "OFFICE.computeIfAbsent(service.newTaskIds(), key -> service.now()))).count();")
            .and(
                "orchestrator/RestartSupervisor",
                "  private final ServiceContext service;",
                "  private static final java.util.Map<Object, Instant> OFFICE ="
                    + " java.util.Collections.synchronizedMap(new java.util.WeakHashMap<>());\n"
                    + "  private final ServiceContext service;"),
        of(
            "2/1 replicas after a node left",
            "orchestrator/ConstraintEnforcer",
            "updateStatuses(view, id, builder, removalIndex, task -> orphaned(now,"
                + " task.value().status()));",
            ""),
        of(
            "tasks of a dead node are left there",
            "orchestrator/ServiceContext",
            "state == null || state.isDown() || state.isLeaving() || isDrainOver(node)",
            "state == null || state.isLeaving() || isDrainOver(node)"),
        of(
            "the scheduler ignores max replicas",
            "scheduler/MaxReplicasFilter",
            "return node.activeTasksOf(service) < limit;",
            "return true;"),
        of(
            "the scheduler ignores host ports",
            "scheduler/HostPortFilter",
            "return ports.stream().noneMatch(node::uses);",
            "return true;"),
        of(
            "the scheduler does not count what it gives away in a round",
            "scheduler/PlacementRound",
            "    node.add(claim);\n    pending",
            "    pending"),
        of(
                "a task is placed twice",
                "scheduler/Scheduler",
                "&& entry.value().state() == TaskState.PENDING",
                "&& entry.value().state().compareTo(TaskState.ASSIGNED) <= 0")
            .and(
                "entity/task/TaskDecider",
                "if (task.state().compareTo(TaskState.ASSIGNED) >= 0) {",
                "if (task.state().compareTo(TaskState.STARTING) >= 0) {"),
        of(
            "a task's state goes back",
            "entity/task/TaskDecider",
            "if (!state.state().isAfter(reported) && !equalsIgnoringTime",
            "if (!equalsIgnoringTime"),
        of(
            "a first task goes to a slot that has one",
            "orchestrator/SlotChoice",
            "if (!taken.contains(number)) {",
            "if (true) {"),
        of(
            "a job starts another slot for one that failed",
            "orchestrator/JobPlan",
            "if (isRunning(slot) || willRunAgain(slot)) {",
            "if (isRunning(slot)) {"),
        of(
            "a job counts only what runs",
            "orchestrator/JobPlan",
            "maxCompletions) - completedSlots - usedSlots.size()",
            "maxCompletions)"),
        of(
            "an update ignores its parallelism",
            "orchestrator/RollingUpdate",
            "if (freeParallelism-- <= 0) {",
            "if (freeParallelism-- <= Long.MIN_VALUE) {"),
        of(
            "start-first stops the old task first",
            "orchestrator/RollingUpdate",
            "boolean overlaps = (isStartFirst() || waitsForData) && !needsOldResources;",
            "boolean overlaps = false;"),
        of(
            "an update goes on after failures",
            "orchestrator/RollingUpdate",
            "if (isInProgress() && failIfTooManyFailures(",
            "if (isInProgress() && service.now().isBefore(Instant.EPOCH) &&"
                + " failIfTooManyFailures("),
        of(
            "a replacement does not wait for its delay",
            "orchestrator/RestartSupervisor",
            "service.isDueElseSchedule(\n       "
                + " RestartBackoff.earliestStart(service.view(), task.versioned()))",
            "service.isDueElseSchedule(Instant.EPOCH)"),
        of(
            "a replacement does not wait for the old task to stop",
            "orchestrator/ServiceContext",
            "return task.hasEnded() || task.willNeverRun()",
            "return task.hasEnded() || !task.willNeverRun()"),
        of(
            "constraints are not enforced on a node that changes",
            "orchestrator/ConstraintEnforcer",
            "&& task.isRunnable()",
            "&& task.isRunnable() && task.slot() < 0"),
        of(
            "a drain does not wait for the replacement",
            "orchestrator/ReplicatedDrain",
            "if (throttle.canTakeOverFrom(replacement, old)) {",
            "if (replacement.isWanted()) {"),
        of(
            "a drain stops the last replica",
            "orchestrator/ReplicatedDrain",
            "return isOnlyReplica ||",
            "return true ||"),
        of(
            "a drain ignores the parallelism",
            "orchestrator/DrainThrottle",
            "config.parallelism() == 0",
            "true"),
        of(
            "a drain stops global services first",
            "orchestrator/GlobalDrain",
            "hasNonGlobalTasks(service.view(), node)",
            "false"),
        of(
            "drained nodes keep their tasks",
            "orchestrator/ServiceContext",
            "state == null || state.isDown() || state.isLeaving() || isDrainOver(node)",
            "state == null || state.isDown() || state.isLeaving()"),
        of(
            "tasks of a removed service are left behind",
            "orchestrator/ServicePlanner",
            "      removeOrphans(view, id, builder);\n",
            ""));
  }

  /** Returns defects of the admission rules: conflicts between concurrent commands. */
  static List<Mutation> ofRules() {
    return List.of(
        of(
            "the rules between objects are asked before the turn",
            "command/AdmissionControl",
            "commandLocks.runLocked(rule.locks(), () -> checkAndSend(rule, send))",
            "checkAndSend(rule, send).toCompletableFuture()"),
        of(
            "what may have been written all the same is forgotten",
            "command/AdmissionControl",
            "if (!hadUnknownOutcome) {",
            "if (!hadUnknownOutcome || !rule.locks().isEmpty()) {"),
        of(
            "two creations with one port go side by side",
            "command/admission/PublishedPortRules",
            "locks.exclusive(LockNames.port(port));",
            ""),
        of(
            "a port is picked while another service asks for it by number",
            "command/admission/PublishedPortRules",
            "locks.shared(LockNames.AUTO_ASSIGNED_PORTS, EXPLICIT_PORT_MODE);",
            ""),
        of(
            "a secret goes while a service comes that names it",
            "command/admission/SecretConfigRules",
            "Map.of(LockNames.object(kind, id), LockNames.REMOVED)",
            "Map.of(LockNames.object(kind, id), LockNames.USED)"),
        of(
            "who goes back to an earlier spec is not asked whether it can stand",
            "command/admission/ServiceRules",
            "case RollBackService back -> previousSpec(before);",
            "case RollBackService back -> null;"),
        of(
            "two managers are demoted where one may be",
            "command/admission/ManagerRules",
            "Map.of(LockNames.MANAGERS, id.value())",
            "Map.of(LockNames.MANAGERS + id, id.value())"));
  }
}
