package io.skep.agent.container;

import io.skep.model.spec.TaskState;

/**
 * The next step of a task, computed from its desired state and the state it has reached, as in
 * SwarmKit. If the desired state is SHUTDOWN or later, the task is shut down. If the desired state
 * has been reached, nothing is done. Otherwise the task advances by one step.
 */
public sealed interface TaskPlan {
  /** Do nothing until something changes. */
  record Idle() implements TaskPlan {}

  /** Enter this state, which needs no work on the engine. */
  record EnterState(TaskState state, String message) implements TaskPlan {}

  /** Pull the image and create the container; the task is then READY. */
  record Prepare() implements TaskPlan {}

  /** Start the container; the task is RUNNING once the container is healthy. */
  record Start() implements TaskPlan {}

  /** Check whether the container still runs. */
  record Inspect() implements TaskPlan {}

  /** Stop the container; the task is then SHUTDOWN. */
  record ShutDown() implements TaskPlan {}

  static TaskPlan next(TaskState desired, TaskState current) {
    if (current.isTerminal()) {
      return new Idle();
    }
    if (desired.compareTo(TaskState.SHUTDOWN) >= 0) {
      return new ShutDown();
    }
    return switch (current) {
      case NEW, PENDING, ASSIGNED -> new EnterState(TaskState.ACCEPTED, "accepted");
      case ACCEPTED -> new EnterState(TaskState.PREPARING, "preparing");
      case PREPARING -> new Prepare();
      case READY ->
          desired.isAfter(TaskState.READY)
              ? new EnterState(TaskState.STARTING, "starting")
              : new Idle();
      case STARTING -> new Start();
      case RUNNING -> new Inspect();
      case COMPLETE, SHUTDOWN, FAILED, REJECTED, REMOVE, ORPHANED -> new Idle();
    };
  }
}
