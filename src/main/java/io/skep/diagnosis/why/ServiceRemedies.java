package io.skep.diagnosis.why;

import io.skep.audit.history.DisplayNames;
import io.skep.audit.history.LastGoodRevision;
import io.skep.audit.history.RepeatedSpecs;
import io.skep.audit.history.Revision;
import io.skep.audit.undo.References;
import io.skep.diagnosis.verdict.ConstraintMatches;
import io.skep.diagnosis.verdict.DataFault;
import io.skep.diagnosis.verdict.HealthVerdict;
import io.skep.diagnosis.verdict.ServiceHealth;
import io.skep.entity.node.Node;
import io.skep.entity.service.Service;
import io.skep.entity.task.Task;
import io.skep.model.Feature;
import io.skep.model.NodeId;
import io.skep.model.ServiceId;
import io.skep.model.SlotData;
import io.skep.model.TaskId;
import io.skep.model.spec.DataPolicy;
import io.skep.model.spec.Placement;
import io.skep.model.spec.Schedule;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskSpec;
import io.skep.model.stack.StackSpec;
import io.skep.orchestrator.Eligibility;
import io.skep.state.CanaryProgress;
import io.skep.state.LocalData;
import io.skep.state.Slot;
import io.skep.state.SlotHistory;
import io.skep.state.SwarmView;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The shell commands that {@code skep why} suggests for a service that the client may read. A view
 * is a snapshot of the swarm's state, a slot is one replica, and canaries are trial tasks of an
 * update. An update is "open" while it, or its rollback, is running or paused.
 */
record ServiceRemedies(WhyContext context, ServiceId id) {
  /** Returns the commands for a service's or slot's health; {@code code()} names the reason. */
  List<String> forVerdict(HealthVerdict verdict) {
    String name = service().name();
    if (verdict.isStopped()) {
      return List.of("skep start " + name);
    }
    if (!verdict.needsAttention() && verdict.state() != HealthVerdict.State.CHANGING) {
      return List.of();
    }
    TaskId taskId = verdict.task();
    Task task = context.task(taskId).orElse(null);
    return switch (verdict.code()) {
      case DataFault.MISSING, DataFault.SECOND_WRITER, DataFault.LEFT_BEHIND ->
          Stream.concat(
                  verdict.code().equals(DataFault.MISSING)
                      ? Stream.empty()
                      : forVerdict(
                          ServiceHealth.ofTasks(context.view(), id, context.now()).verdict())
                          .stream(),
                  DataFault.of(context.view(), name).stream()
                      .limit(1)
                      .flatMap(fault -> fault.remedies().stream()))
              .distinct()
              .toList();
      case "canaries" ->
          CanaryProgress.of(context.view(), id).filter(CanaryProgress::isReady).isPresent()
              ? List.of(
                  "docker service rollback " + name + "  # drops the canaries",
                  "skep promote " + name)
              : List.of(listTasksCommand());
      case "rolled-back" ->
          List.of(
              "skep revisions "
                  + name
                  + "  # shows the update that failed; correct it and send it again");
      case "no-node" -> forNoMatchingNode(service().spec().taskTemplate(), Optional.empty());
      case "restarting", "job-running" ->
          task == null
              ? List.of(listTasksCommand())
              : forFaultyNode(task)
                  .orElseGet(
                      () ->
                          afterFailure(
                              task, !service().hasNoOpenUpdate() || !FailureRemedies.hasRun(task)));
      default -> {
        List<String> commands =
            new ArrayList<>(
                taskId == null || task == null
                    ? withRollback(List.of(listTasksCommand()), service().hasPausedUpdate())
                    : forCurrentTask(taskId, task));
        if (Set.of("gave-up", "job-failed").contains(verdict.code())
            && commands.stream()
                .noneMatch(
                    command -> command.contains(" update ") || command.contains(" rollback "))) {
          commands.add(
              "docker service update --force " + name + "  # tries again, once the cause is fixed");
        }
        yield commands;
      }
    };
  }

  /** Returns the commands for a task that failed or waits, even if it has been replaced. */
  List<String> forTask(TaskId taskId, Task task) {
    boolean isCurrent =
        task.isRunnable()
            || (task.hasFailed(service().spec())
                && hasCurrentSpec(task)
                && context.verdict(id).needsAttention());
    return isCurrent
        ? forCurrentTask(taskId, task)
        : List.of("skep why " + service().name() + "  # shows how the service is now");
  }

  private List<String> forCurrentTask(TaskId taskId, Task task) {
    if (task.failedToSchedule()) {
      Optional<NodeId> lastNode =
          SlotHistory.of(context.view(), id, _ -> true).stream()
              .filter(slot -> slot.slot().equals(Slot.of(context.view(), task)))
              .findFirst()
              .flatMap(SlotHistory::lastAssignedNode);
      return Stream.concat(
              Stream.of(
                  "skep explain "
                      + DisplayNames.shortId(taskId.value())
                      + "  # shows what each node lacks"),
              (task.status().isWaiting()
                      ? forMissingDataHost(task, lastNode)
                      : forUnplaceable(task, lastNode))
                  .stream())
          .toList();
    }
    if (task.hasFailed(service().spec())) {
      return afterFailure(task, true);
    }
    return forFaultyNode(task)
        .or(() -> forUnkillable(task))
        .or(() -> forLostVolume(task))
        .or(
            () ->
                task.volumes().stream()
                    .map(each -> VolumeRemedies.of(context, each.id()))
                    .filter(commands -> !commands.isEmpty())
                    .findFirst())
        .orElseGet(
            () ->
                withRollback(
                    List.of(
                        FailureRemedies.hasRun(task)
                            ? FailureRemedies.inspectCommand(context.view(), task)
                            : listTasksCommand()),
                    service().hasPausedUpdate()));
  }

  /**
   * For a task that waits for the node with its data, its "home". A home {@code isNamed} if only a
   * label names the node and no task has run there. Remedies that keep the data come last.
   */
  private List<String> forMissingDataHost(Task task, Optional<NodeId> lastNode) {
    List<String> commands = new ArrayList<>();
    Optional<SlotData.Home> home = new LocalData(context.view()).awaitedDataNode(task);
    home.filter(it -> !it.isNamed()).ifPresent(_ -> commands.add(abandonDataCommand(task)));
    NodeRemedies.forFirstUnavailable(context, lastNode.stream())
        .or(
            () ->
                home.filter(it -> NodeRemedies.hasDataHostLeft(context.view(), it))
                    .map(it -> List.of(NodeRemedies.joinCommand(it.hostname()))))
        .ifPresent(commands::addAll);
    if (home.filter(it -> !it.isNamed()).isPresent()
        && context.view().dataPolicy(service().spec()) instanceof DataPolicy.After) {
      // With this policy, the task starts without its data after a timeout.
      commands.add(1, DataFault.stopCountdownCommand(service().name()));
    }
    return commands;
  }

  private Optional<List<String>> forLostVolume(Task task) {
    return Optional.of(List.of(abandonDataCommand(task)))
        .filter(_ -> task.status().hasMissingData());
  }

  private String abandonDataCommand(Task task) {
    return context.view().supports(Feature.VOLUME_RECORDS)
        ? DataFault.lossRemedy(new LocalData(context.view()), service().name(), task.slotName())
        : "docker service update --label-add %s=0s %s  # only if the data are lost: starts with an empty volume, into which you restore a backup"
            .formatted(DataPolicy.LABEL, service().name());
  }

  private Optional<List<String>> forUnkillable(Task task) {
    return Optional.ofNullable(task.nodeId())
        .filter(_ -> String.valueOf(task.status().err()).contains("did not receive an exit event"))
        .map(
            node ->
                context.readableNode(node).isPresent()
                    ? ShellWords.node(context.view(), node)
                    : "its node")
        .map(
            host ->
                List.of(
                    "dmesg  # on "
                        + host
                        + "; repair the disk or mount that the process waits for, or reboot"));
  }

  /** Suggests repairing the task's node, unless it is drained or paused, or the task failed. */
  private Optional<List<String>> forFaultyNode(Task task) {
    return NodeRemedies.forFirstUnavailable(
        context,
        Optional.ofNullable(task.nodeId()).stream()
            .filter(
                node ->
                    !task.hasFailed(service().spec())
                        && context.readableNode(node).filter(Node::isActive).isPresent()));
  }

  private List<String> forUnplaceable(Task task, Optional<NodeId> lastNode) {
    if (ConstraintMatches.of(context.view(), task.spec()).matching() == 0) {
      return forNoMatchingNode(task.spec(), lastNode);
    }
    String error = String.valueOf(task.status().err());
    String name = service().name();
    long running = ServiceHealth.of(context.view(), id, context.now()).running();
    return forSuitableNode(task.spec(), lastNode)
        .orElseGet(
            () ->
                withRollback(
                    error.contains("insufficient resources")
                        ? List.of(
                            "docker service update --reserve-cpu CPUS --reserve-memory BYTES "
                                + name
                                + "  # reserve less, or add a node")
                        : running > 0
                                && service().hasNoOpenUpdate()
                                && service().spec().replicas().isPresent()
                            ? List.of(
                                "docker service scale "
                                    + name
                                    + "="
                                    + running
                                    + "  # or add a node")
                            : List.of(),
                    !service().hasNoOpenUpdate()));
  }

  private List<String> forNoMatchingNode(@Nullable TaskSpec spec, Optional<NodeId> lastNode) {
    return forSuitableNode(spec, lastNode)
        .orElseGet(
            () ->
                withRollback(
                    ConstraintMatches.of(context.view(), spec).constraints().stream()
                        .filter(each -> each.available() + each.unavailable() == 0)
                        .map(each -> constraintRemedy(each.constraint()))
                        .findFirst()
                        .map(List::of)
                        .orElse(List.of("docker node ls")),
                    !service().hasNoOpenUpdate()));
  }

  private Optional<List<String>> forSuitableNode(
      @Nullable TaskSpec spec, Optional<NodeId> lastNode) {
    // If available nodes meet the constraints, suspect only the last node or an unhealthy one.
    boolean noneAvailable = ConstraintMatches.of(context.view(), spec).matching() == 0;
    Stream<NodeId> nodes =
        Stream.concat(
            lastNode.stream(),
            context.view().nodes().keySet().stream()
                .sorted()
                .filter(
                    node ->
                        noneAvailable
                            || context
                                .readableNode(node)
                                .filter(it -> it.isReady() && it.isActive())
                                .isPresent()));
    Placement placement = spec == null ? null : spec.placement();
    return NodeRemedies.forFirstUnavailable(
        context,
        nodes.filter(
            node ->
                context
                    .readableNode(node)
                    .filter(it -> Eligibility.meetsConstraints(node, it, placement))
                    .isPresent()));
  }

  private String constraintRemedy(String constraint) {
    String label = constraint.strip().replaceFirst("^node\\.labels\\.(\\S+?)\\s*==\\s*", "$1=");
    return label.equals(constraint.strip())
        ? "docker service update --constraint-rm %s %s  # or add a node that meets it"
            .formatted(ShellWords.quoted(constraint), service().name())
        : "docker node update --label-add %s NODE  # for a node that should run it"
            .formatted(ShellWords.quoted(label));
  }

  /** Adds a rollback: last during an update, as the surest fix; otherwise first, as a guess. */
  private List<String> afterFailure(Task task, boolean mayRollBack) {
    FailureRemedies remedies = FailureRemedies.of(context.view(), task, service());
    List<String> commands = new ArrayList<>(remedies.fixes());
    if (mayRollBack && hasCurrentSpec(task)) {
      rollback(remedies.avoidsFailure())
          .ifPresent(
              command -> commands.add(service().hasNoOpenUpdate() ? 0 : commands.size(), command));
    }
    if (remedies.fixes().isEmpty()) {
      commands.addFirst(FailureRemedies.inspectCommand(context.view(), task));
    }
    return commands;
  }

  private List<String> withRollback(List<String> others, boolean rollbackHelps) {
    return rollbackHelps
        ? Stream.concat(others.stream(), rollback(_ -> true).stream()).toList()
        : others;
  }

  private boolean hasMatchingNode(TaskSpec spec) {
    return ConstraintMatches.of(context.view(), spec).matching() > 0;
  }

  /** Whether a revision without a rollout status was failing when the next one replaced it. */
  private boolean wasFailing(Revision revision) {
    return context
        .revisions(id)
        .flatMap(all -> all.get(revision.number() + 1))
        .filter(
            successor ->
                revision.rolloutStatus() == null
                    && successor.index() > context.history().lastArchivedIndex())
        .filter(
            successor -> {
              SwarmView pastView = context.viewBefore().apply(successor.index());
              if (pastView.service(id).isEmpty()) {
                return false;
              }
              HealthVerdict verdict =
                  ServiceHealth.ofTasks(pastView, id, successor.meta().time()).verdict();
              return verdict.state() == HealthVerdict.State.FAILING
                  && Optional.ofNullable(verdict.task()).stream()
                      .flatMap(task -> pastView.task(task).stream())
                      .anyMatch(task -> task.value().outcome().isError());
            })
        .isPresent();
  }

  /**
   * Returns a rollback to a revision that can run and avoids the failure, or a command to watch the
   * stack's running deployment. A job without a schedule gets none: it might rerun an old
   * migration.
   */
  private Optional<String> rollback(Predicate<TaskSpec> avoidsFailure) {
    ServiceSpec spec = service().spec();
    if (spec.runsToCompletion() && !Schedule.isSetOn(spec)) {
      return Optional.empty();
    }
    return spec.label(StackSpec.NAMESPACE)
        .flatMap(context.view().shared().deployments()::inProgress)
        .filter(
            each ->
                context
                    .view()
                    .shared()
                    .deployments()
                    .get(each)
                    .filter(it -> context.visibility().permissions().canSee(it.accessScope()))
                    .isPresent())
        .map(DeploymentDiagnosis::watchCommand)
        .or(
            () ->
                context
                    .revisions(id)
                    .flatMap(all -> LastGoodRevision.otherThan(all, spec))
                    .filter(
                        good ->
                            context.canRead(good.spec())
                                && References.allExist(context.view(), good.spec())
                                && !wasFailing(good)
                                && Optional.ofNullable(good.spec().taskTemplate()).stream()
                                    .allMatch(avoidsFailure.and(this::hasMatchingNode)))
                    .map(
                        good ->
                            "skep rollback " + service().name() + " --revision " + good.number()));
  }

  private boolean hasCurrentSpec(Task task) {
    return RepeatedSpecs.withoutForceUpdate(task.spec())
        .equals(RepeatedSpecs.withoutForceUpdate(service().spec().taskTemplate()));
  }

  private String listTasksCommand() {
    return "docker service ps --no-trunc " + service().name();
  }

  private Service service() {
    return context.readableService(id).orElseThrow();
  }
}
