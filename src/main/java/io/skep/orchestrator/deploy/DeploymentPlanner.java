package io.skep.orchestrator.deploy;

import io.skep.entity.task.Task;
import io.skep.model.DeploymentId;
import io.skep.model.EntityKind;
import io.skep.model.TaskId;
import io.skep.model.limit.Limits;
import io.skep.orchestrator.Plan;
import io.skep.orchestrator.Planner;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Plans the next commands of each stack deployment in progress, by {@link RolloutPlan}'s rules. */
public record DeploymentPlanner(Limits limits) implements Planner<DeploymentId> {
  @Override
  public String name() {
    return "deployer";
  }

  @Override
  public Plan plan(SwarmView view, DeploymentId id, Instant now) {
    return allKeys(view).contains(id)
        ? new RolloutPlan(Rollout.of(view, id, now, limits)).plan()
        : new Plan(List.of(), null);
  }

  /** Returns the deployments to replan. A task's event affects those that change its service. */
  @Override
  public Set<DeploymentId> affectedKeys(SwarmView before, SwarmView after, LoggedEvent event) {
    if (allKeys(after).isEmpty() || event.kind() != EntityKind.TASK) {
      return allKeys(after);
    }
    TaskId task = new TaskId(event.id());
    Optional<Task> changedTask = after.task(task).or(() -> before.task(task)).map(Versioned::value);
    if (changedTask
        .filter(it -> !it.isRunnable() || it.state().isTerminal())
        .flatMap(it -> ExclusiveResources.writableStorage(it.spec()).findAny())
        .isPresent()) {
      // The task is stopping or has ended, and any deployment may be waiting for its storage.
      return allKeys(after);
    }
    String service = changedTask.map(Task::serviceName).orElse("");
    return allKeys(after).stream()
        .filter(
            id ->
                after
                    .shared()
                    .deployments()
                    .get(id)
                    .orElseThrow()
                    .changes()
                    .service(service)
                    .isPresent())
        .collect(Collectors.toCollection(TreeSet::new));
  }

  @Override
  public Set<DeploymentId> allKeys(SwarmView view) {
    return view.shared().deployments().underWay().keySet();
  }
}
