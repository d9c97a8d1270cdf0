package io.skep.agent.container;

import io.skep.agent.engine.EngineException;
import io.skep.model.spec.TaskStatus;
import java.util.List;

/**
 * The result of one step of a task, such as creating or starting its container. Failures that may
 * be temporary are thrown as {@link EngineException} instead.
 *
 * @param statuses the states that the task went through, in order; empty if nothing changed
 * @param waitReason what the task is waiting for; empty if nothing, or if only the leader knows
 */
public record StepResult(List<TaskStatus> statuses, boolean unhealthy, String waitReason) {
  public static final StepResult UNCHANGED = new StepResult(List.of(), false, "");

  /** The container must be stopped: it is unhealthy, or has lost a namespace that it shares. */
  static final StepResult UNHEALTHY = new StepResult(List.of(), true, "");

  public StepResult {
    statuses = List.copyOf(statuses);
  }

  public static StepResult of(TaskStatus... statuses) {
    return new StepResult(List.of(statuses), false, "");
  }

  StepResult waitingFor(String reason) {
    return new StepResult(statuses, unhealthy, reason);
  }
}
