package io.skep.migration;

import io.skep.model.constraint.Constraint;
import io.skep.model.spec.DataPolicy;
import io.skep.model.spec.Placement;
import io.skep.model.spec.RestartPolicy;
import io.skep.model.spec.TaskSpec;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Checks whether a service would run after a migration from Docker Swarm as it does now. The
 * migration restarts all tasks from the spec, whereas Docker Swarm leaves a running task alone when
 * its conditions change. A slot is a replica position; {@code source} is the Docker Swarm.
 */
record RestartCheck(Inventory source, String name, Inventory.Service service) {

  /** Returns why the service's tasks do not match its spec, with the remedy. */
  Optional<String> rolloutProblem() {
    return Optional.ofNullable(
        switch (Objects.requireNonNullElse(service.rollout(), Inventory.Rollout.SETTLED)) {
          case SETTLED -> null;
          case UPDATING ->
              "is being updated; wait until that ends. If it hangs, give it a spec that works with 'docker service update'";
          case PAUSED ->
              "has a paused update, and only the tasks from before it are known to work; run 'docker service rollback %s', or complete the update"
                  .formatted(name);
          case STUCK ->
              "has tasks of an earlier spec, which a paused update or rollback has left; give it a spec that works with 'docker service update'";
        });
  }

  /** Returns why the service would run another program or number of tasks, with the remedy. */
  Optional<String> refusal(SlotHosts slots) {
    if (service.spec().runsToCompletion()) {
      return Optional.of("is a job that still runs; wait until it ends, or remove it")
          .filter(_ -> service.runningCount() > 0);
    }
    return rolloutProblem().or(() -> endedTaskProblem(slots)).or(() -> placementProblem(slots));
  }

  /** Refuses ended tasks that would run again, unless fewer replicas would leave them out. */
  private Optional<String> endedTaskProblem(SlotHosts slots) {
    boolean hasEndedOnANode =
        service.spec().isGlobal()
            && service.mayStopRestarting()
            && eligibleNodes()
                .anyMatch(
                    node ->
                        service.hasEndedForGood()
                            ? hasExhaustedAttempts(node)
                            : tasksOn(node).noneMatch(Inventory.Task::isLive));
    boolean dependsOnSlotNumbers =
        service.hasPartlyEnded()
            && (!slots.localDataMounts().isEmpty()
                || service.spec().toString().contains(".Task.Slot"));
    return hasEndedOnANode || dependsOnSlotNumbers
        ? Optional.of(
            "has tasks that have ended and would run again; start them with 'docker service update --force %s', or remove the service"
                .formatted(name))
        : Optional.empty();
  }

  /** Docker Swarm counts restart attempts in memory, so a return to it would rerun such a task. */
  private boolean hasExhaustedAttempts(Inventory.Node node) {
    RestartPolicy policy = RestartPolicy.of(service.spec().taskTemplate());
    return policy.attemptLimit() > 0
        && !policy.neverRestarts()
        && tasksOn(node)
            .limit(1)
            .anyMatch(last -> policy.alwaysRestarts() || !last.state().equals("complete"));
  }

  private Stream<Inventory.Task> tasksOn(Inventory.Node node) {
    return service.tasks().stream().filter(task -> task.node().equals(node.id()));
  }

  /** Refuses tasks that run where no new task could start, such as on a paused node. */
  private Optional<String> placementProblem(SlotHosts slots) {
    List<Inventory.Node> hostOfEachTask =
        service.tasks().stream()
            .filter(Inventory.Task::runs)
            .flatMap(task -> source.node(task.node()).stream())
            .filter(node -> !node.down())
            .toList();
    List<Inventory.Node> eligible = eligibleNodes().toList();
    // With the data policy MoveFreely, tasks may start elsewhere without their data.
    boolean isTiedToNodes =
        service.spec().isGlobal()
            || (!slots.localDataMounts().isEmpty()
                && !(DataPolicy.of(service.spec()) instanceof DataPolicy.MoveFreely));
    long nodeLimit =
        placement()
            .map(Placement::maxReplicas)
            .filter(maxPerNode -> maxPerNode > 0)
            .orElse((long) hostOfEachTask.size());
    if (service.ports().stream()
        .anyMatch(port -> "host".equals(port.publishMode()) && port.publishedPort() > 0)) {
      nodeLimit = 1;
    }
    long maxPerNode = nodeLimit;
    boolean fits =
        isTiedToNodes
            ? hostOfEachTask.stream()
                .allMatch(
                    node ->
                        eligible.contains(node)
                            && Collections.frequency(hostOfEachTask, node) <= maxPerNode)
            : hostOfEachTask.size() <= maxPerNode * eligible.size();
    if (fits) {
      return Optional.empty();
    }
    return Optional.of(
        hostOfEachTask.stream()
            .filter(node -> !node.availability().equals("active"))
            .findFirst()
            .map(
                node ->
                    "runs on %s, where no task can start; run 'docker node update --availability active %1$s'"
                        .formatted(node.hostname()))
            .orElse(
                "has more tasks than its placement would start again; widen that, or scale it down"));
  }

  private Stream<Inventory.Node> eligibleNodes() {
    List<String> constraints = placement().map(Placement::constraints).orElse(List.of());
    return source.nodesUp().stream()
        .filter(node -> node.availability().equals("active"))
        .filter(
            node ->
                constraints.stream()
                    .allMatch(text -> node.maySatisfy(Constraint.parseLenient(text))));
  }

  private Optional<Placement> placement() {
    return Optional.ofNullable(service.spec().taskTemplate()).map(TaskSpec::placement);
  }
}
