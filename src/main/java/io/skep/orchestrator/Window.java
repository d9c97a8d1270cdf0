package io.skep.orchestrator;

import io.skep.entity.task.Task;
import io.skep.model.TaskId;

/**
 * Plans a service that proceeds in many steps, from the few slots that each step concerns. The
 * plans are those that {@link ServicePlanner} makes from all slots, as long as only the tasks of
 * the service change and none is removed.
 */
interface Window {
  /** Takes note of a new or changed task; returns false if the window is of no use after that. */
  boolean follow(TaskId id, Task task);

  /** Plans the next step; returns false, having planned nothing, if that needs all slots. */
  boolean draft(ServiceContext service);
}
