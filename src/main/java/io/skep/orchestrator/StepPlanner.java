package io.skep.orchestrator;

import io.skep.entity.task.Task;
import io.skep.model.EntityKind;
import io.skep.model.ServiceId;
import io.skep.model.TaskId;
import io.skep.model.limit.Limits;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.time.Instant;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Computes the successive plans of one service in a {@link Forecast}, a simulation of a change.
 * Uses an {@link IncrementalPlanner} where possible, so that the cost of a step does not depend on
 * the number of replicas. Not thread-safe.
 */
class StepPlanner {
  private final ServiceId id;
  private final Supplier<TaskId> newTaskIds;
  private final Limits limits;
  private @Nullable IncrementalPlanner incremental;

  StepPlanner(ServiceId id, Supplier<TaskId> newTaskIds, Limits limits) {
    this.id = id;
    this.newTaskIds = newTaskIds;
    this.limits = limits;
  }

  /** Plans for the service, which must exist. */
  Plan plan(SwarmView view, Instant now) {
    ServiceContext service =
        new ServiceContext(
            view, id, view.service(id).orElseThrow(), now, newTaskIds, limits, new Plan.Builder());
    if (incremental == null || !incremental.planNextStep(service)) {
      incremental = ServicePlanner.planAllSlots(service).get();
    }
    return service.plan().build();
  }

  /** Must be called for every event. Drops the incremental planner if that cannot follow it. */
  void onEvent(SwarmView after, LoggedEvent event) {
    if (incremental == null) {
      return;
    }
    TaskId taskId = new TaskId(event.id());
    Task task =
        event.kind() == EntityKind.TASK
            ? after.task(taskId).map(Versioned::value).orElse(null)
            : null;
    if (task == null || (task.serviceId().equals(id) && !incremental.onTaskChanged(taskId, task))) {
      incremental = null;
    }
  }
}
