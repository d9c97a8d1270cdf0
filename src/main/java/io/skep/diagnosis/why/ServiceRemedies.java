package io.skep.diagnosis.why;

import io.skep.audit.history.DisplayNames;
import io.skep.audit.history.LastRolledOut;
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

/** The commands that {@code skep why} suggests for a service that the client may read. */
record ServiceRemedies(Inquiry inquiry, ServiceId id) {
  /** Returns the commands for a service's or slot's verdict; none if it is healthy. */
  List<String> of(HealthVerdict verdict) {
    String name = service().name();
    if (verdict.isStopped()) {
      return List.of("skep start " + name);
    }
    if (!verdict.isTroubled() && verdict.state() != HealthVerdict.State.CHANGING) {
      return List.of();
    }
    TaskId told = verdict.task();
    Task task = inquiry.task(told).orElse(null);
    return switch (verdict.code()) {
      case DataFault.MISSING, DataFault.SECOND_WRITER, DataFault.LEFT ->
          Stream.concat(
                  verdict.code().equals(DataFault.MISSING)
                      ? Stream.empty()
                      : of(ServiceHealth.ofTasks(inquiry.view(), id, inquiry.now()).verdict())
                          .stream(),
                  DataFault.of(inquiry.view(), name).stream()
                      .limit(1)
                      .flatMap(fault -> fault.next().stream()))
              .distinct()
              .toList();
      case "canaries" ->
          CanaryProgress.of(inquiry.view(), id).filter(CanaryProgress::isReady).isPresent()
              ? List.of(
                  "docker service rollback " + name + "  # drops the canaries",
                  "skep promote " + name)
              : List.of(tasks());
      case "rolled-back" ->
          List.of(
              "skep revisions "
                  + name
                  + "  # shows the update that failed; correct it and send it again");
      case "no-node" -> withoutNode(service().spec().taskTemplate(), Optional.empty());
      case "restarting", "job-running" ->
          task == null
              ? List.of(tasks())
              : ofNode(task)
                  .orElseGet(
                      () ->
                          afterFailure(
                              task, !service().hasSettled() || !FailureRemedies.hasRun(task)));
      default -> {
        List<String> next =
            new ArrayList<>(
                told == null || task == null
                    ? withRollback(List.of(tasks()), service().hasPaused())
                    : ofPresentTask(told, task));
        if (Set.of("gave-up", "job-failed").contains(verdict.code())
            && next.stream()
                .noneMatch(
                    command -> command.contains(" update ") || command.contains(" rollback "))) {
          next.add(
              "docker service update --force " + name + "  # tries again, once the cause is fixed");
        }
        yield next;
      }
    };
  }

  /** Returns the commands for a task that failed or waits, even if it has been replaced. */
  List<String> ofTask(TaskId taskId, Task task) {
    boolean isPresent =
        task.isRunnable()
            || (task.hasFailed(service().spec())
                && hasPresentSpec(task)
                && inquiry.verdict(id).isTroubled());
    return isPresent
        ? ofPresentTask(taskId, task)
        : List.of("skep why " + service().name() + "  # shows how the service is now");
  }

  private List<String> ofPresentTask(TaskId taskId, Task task) {
    if (task.lacksNode()) {
      Optional<NodeId> last =
          SlotHistory.of(inquiry.view(), id, _ -> true).stream()
              .filter(slot -> slot.slot().equals(Slot.of(inquiry.view(), task)))
              .findFirst()
              .flatMap(SlotHistory::lastNode);
      return Stream.concat(
              Stream.of(
                  "skep explain "
                      + DisplayNames.brief(taskId.value())
                      + "  # shows what each node lacks"),
              (task.status().isWaiting() ? ofAbsentHome(task, last) : withRoom(task, last))
                  .stream())
          .toList();
    }
    if (task.hasFailed(service().spec())) {
      return afterFailure(task, true);
    }
    return ofNode(task)
        .or(() -> ofUnkillable(task))
        .or(() -> ofLostVolume(task))
        .or(
            () ->
                task.volumes().stream()
                    .map(each -> VolumeRemedies.of(inquiry, each.id()))
                    .filter(next -> !next.isEmpty())
                    .findFirst())
        .orElseGet(
            () ->
                withRollback(
                    List.of(
                        FailureRemedies.hasRun(task)
                            ? FailureRemedies.look(inquiry.view(), task)
                            : tasks()),
                    service().hasPaused()));
  }

  /** For a task that waits for its data's node. Remedies that keep the data come last. */
  private List<String> ofAbsentHome(Task task, Optional<NodeId> last) {
    List<String> next = new ArrayList<>();
    Optional<SlotData.Home> home = new LocalData(inquiry.view()).awaitedHome(task);
    home.filter(it -> !it.isNamed()).ifPresent(_ -> next.add(giveUpData(task)));
    NodeRemedies.ofFirst(inquiry, last.stream())
        .or(
            () ->
                home.filter(it -> NodeRemedies.hasLeft(inquiry.view(), it))
                    .map(it -> List.of(NodeRemedies.join(it.hostname()))))
        .ifPresent(next::addAll);
    if (home.filter(it -> !it.isNamed()).isPresent()
        && inquiry.view().dataPolicy(service().spec()) instanceof DataPolicy.After) {
      next.add(1, DataFault.stopCountdown(service().name()));
    }
    return next;
  }

  private Optional<List<String>> ofLostVolume(Task task) {
    return Optional.of(List.of(giveUpData(task))).filter(_ -> task.status().lacksData());
  }

  private String giveUpData(Task task) {
    return inquiry.view().allows(Feature.VOLUME_RECORDS)
        ? DataFault.afterLoss(new LocalData(inquiry.view()), service().name(), task.slotName())
        : "docker service update --label-add %s=0s %s  # only if the data are lost: starts with an empty volume, into which you restore a backup"
            .formatted(DataPolicy.LABEL, service().name());
  }

  private Optional<List<String>> ofUnkillable(Task task) {
    return Optional.ofNullable(task.nodeId())
        .filter(_ -> String.valueOf(task.status().err()).contains("did not receive an exit event"))
        .map(
            node ->
                inquiry.node(node).isPresent() ? ShellWords.node(inquiry.view(), node) : "its node")
        .map(
            host ->
                List.of(
                    "dmesg  # on "
                        + host
                        + "; repair the disk or mount that the process waits for, or reboot"));
  }

  /** Node remedies, except for a node drained or paused on purpose, or a failed program. */
  private Optional<List<String>> ofNode(Task task) {
    return NodeRemedies.ofFirst(
        inquiry,
        Optional.ofNullable(task.nodeId()).stream()
            .filter(
                node ->
                    !task.hasFailed(service().spec())
                        && inquiry.node(node).filter(Node::isActive).isPresent()));
  }

  private List<String> withRoom(Task task, Optional<NodeId> last) {
    if (ConstraintMatches.of(inquiry.view(), task.spec()).fitting() == 0) {
      return withoutNode(task.spec(), last);
    }
    String error = String.valueOf(task.status().err());
    String name = service().name();
    long running = ServiceHealth.of(inquiry.view(), id, inquiry.now()).running();
    return ofSuitableNode(task.spec(), last)
        .orElseGet(
            () ->
                withRollback(
                    error.contains("insufficient resources")
                        ? List.of(
                            "docker service update --reserve-cpu CPUS --reserve-memory BYTES "
                                + name
                                + "  # reserve less, or add a node")
                        : running > 0
                                && service().hasSettled()
                                && service().spec().replicas().isPresent()
                            ? List.of(
                                "docker service scale "
                                    + name
                                    + "="
                                    + running
                                    + "  # or add a node")
                            : List.of(),
                    !service().hasSettled()));
  }

  /** For a spec whose constraints no ready and active node meets. */
  private List<String> withoutNode(@Nullable TaskSpec spec, Optional<NodeId> last) {
    return ofSuitableNode(spec, last)
        .orElseGet(
            () ->
                withRollback(
                    ConstraintMatches.of(inquiry.view(), spec).constraints().stream()
                        .filter(each -> each.nodes() + each.unavailable() == 0)
                        .map(each -> meeting(each.constraint()))
                        .findFirst()
                        .map(List::of)
                        .orElse(List.of("docker node ls")),
                    !service().hasSettled()));
  }

  private Optional<List<String>> ofSuitableNode(@Nullable TaskSpec spec, Optional<NodeId> last) {
    // If available nodes meet the constraints, suspect only the last node or an unhealthy one.
    boolean isAnyWelcome = ConstraintMatches.of(inquiry.view(), spec).fitting() == 0;
    Stream<NodeId> nodes =
        Stream.concat(
            last.stream(),
            inquiry.view().nodes().keySet().stream()
                .sorted()
                .filter(
                    node ->
                        isAnyWelcome
                            || inquiry
                                .node(node)
                                .filter(it -> it.isReady() && it.isActive())
                                .isPresent()));
    Placement placement = spec == null ? null : spec.placement();
    return NodeRemedies.ofFirst(
        inquiry,
        nodes.filter(
            node ->
                inquiry
                    .node(node)
                    .filter(it -> Eligibility.meets(node, it, placement))
                    .isPresent()));
  }

  private String meeting(String constraint) {
    String label = constraint.strip().replaceFirst("^node\\.labels\\.(\\S+?)\\s*==\\s*", "$1=");
    return label.equals(constraint.strip())
        ? "docker service update --constraint-rm %s %s  # or add a node that meets it"
            .formatted(ShellWords.quoted(constraint), service().name())
        : "docker node update --label-add %s NODE  # for a node that should run it"
            .formatted(ShellWords.quoted(label));
  }

  /** Puts a rollback last, as the surest fix, during an update; otherwise first, as a guess. */
  private List<String> afterFailure(Task task, boolean mayRollBack) {
    FailureRemedies remedies = FailureRemedies.of(inquiry.view(), task, service());
    List<String> next = new ArrayList<>(remedies.fixes());
    if (mayRollBack && hasPresentSpec(task)) {
      rollback(remedies.avoids())
          .ifPresent(command -> next.add(service().hasSettled() ? 0 : next.size(), command));
    }
    if (remedies.fixes().isEmpty()) {
      next.addFirst(FailureRemedies.look(inquiry.view(), task));
    }
    return next;
  }

  private List<String> withRollback(List<String> others, boolean helps) {
    return helps ? Stream.concat(others.stream(), rollback(_ -> true).stream()).toList() : others;
  }

  /** Whether a node that is ready and active meets the constraints of a spec. */
  private boolean hasNode(TaskSpec spec) {
    return ConstraintMatches.of(inquiry.view(), spec).fitting() > 0;
  }

  /** Whether a revision without a rollout outcome was failing when it was replaced. */
  private boolean wasFailing(Revision revision) {
    return inquiry
        .revisions(id)
        .flatMap(all -> all.get(revision.number() + 1))
        .filter(next -> revision.outcome() == null && next.index() > inquiry.history().archived())
        .filter(
            next -> {
              SwarmView then = inquiry.past().apply(next.index());
              if (then.service(id).isEmpty()) {
                return false;
              }
              HealthVerdict verdict = ServiceHealth.ofTasks(then, id, next.meta().time()).verdict();
              return verdict.state() == HealthVerdict.State.FAILING
                  && Optional.ofNullable(verdict.task()).stream()
                      .flatMap(task -> then.task(task).stream())
                      .anyMatch(task -> task.value().outcome().isError());
            })
        .isPresent();
  }

  /**
   * Returns a rollback to a revision that can run and avoids the fault. A one-off job gets none,
   * because that would rerun its old version, such as an old migration.
   */
  private Optional<String> rollback(Predicate<TaskSpec> avoids) {
    ServiceSpec spec = service().spec();
    if (spec.runsToCompletion() && !Schedule.isAsked(spec)) {
      return Optional.empty();
    }
    return spec.label(StackSpec.NAMESPACE)
        .flatMap(inquiry.view().shared().deployments()::underWay)
        .filter(
            each ->
                inquiry
                    .view()
                    .shared()
                    .deployments()
                    .get(each)
                    .filter(it -> inquiry.sight().sight().sees(it.topic()))
                    .isPresent())
        .map(DeploymentStory::watch)
        .or(
            () ->
                inquiry
                    .revisions(id)
                    .flatMap(all -> LastRolledOut.otherThan(all, spec))
                    .filter(
                        good ->
                            inquiry.reads(good.spec())
                                && References.allExist(inquiry.view(), good.spec())
                                && !wasFailing(good)
                                && Optional.ofNullable(good.spec().taskTemplate()).stream()
                                    .allMatch(avoids.and(this::hasNode)))
                    .map(
                        good ->
                            "skep rollback " + service().name() + " --revision " + good.number()));
  }

  private boolean hasPresentSpec(Task task) {
    return RepeatedSpecs.unforced(task.spec())
        .equals(RepeatedSpecs.unforced(service().spec().taskTemplate()));
  }

  private String tasks() {
    return "docker service ps --no-trunc " + service().name();
  }

  private Service service() {
    return inquiry.service(id).orElseThrow();
  }
}
