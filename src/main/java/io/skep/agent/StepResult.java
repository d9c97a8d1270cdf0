package io.skep.agent;

import io.skep.agent.engine.EngineException;
import io.skep.model.spec.TaskStatus;
import java.util.List;

/**
 * The result of a step: the states that the task went through, in order; empty if nothing changed.
 *
 * <p>Failures that may be temporary are thrown as {@link EngineException} instead.
 *
 * @param unhealthy whether to stop the container because its health check failed
 * @param waitsFor what the task waits for now; empty if nothing, or if only the leader knows
 */
record StepResult(List<TaskStatus> statuses, boolean unhealthy, String waitsFor) {
  /** Nothing has changed. */
  static final StepResult NOTHING = new StepResult(List.of(), false, "");

  /** The container runs, but must be stopped because its health check failed, or it is cut off. */
  static final StepResult UNHEALTHY = new StepResult(List.of(), true, "");

  StepResult {
    statuses = List.copyOf(statuses);
  }

  static StepResult of(TaskStatus... statuses) {
    return new StepResult(List.of(statuses), false, "");
  }

  StepResult waitingFor(String what) {
    return new StepResult(statuses, unhealthy, what);
  }
}
