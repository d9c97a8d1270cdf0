package io.skep.orchestrator;

import io.skep.entity.task.Task;
import io.skep.model.TaskId;

/**
 * Computes the task commands of a service that changes in many steps, from only the few slots that
 * each step affects. The plans equal those that {@link ServicePlanner} computes from all slots, as
 * long as only the service's tasks change and none is removed.
 */
interface IncrementalPlanner {
  /** Records a new or changed task; returns false if this planner cannot be used any more. */
  boolean onTaskChanged(TaskId id, Task task);

  /** Plans the next step; returns false, having planned nothing, if that needs all slots. */
  boolean planNextStep(ServiceContext service);
}
