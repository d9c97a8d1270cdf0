package io.skep.automation;

import io.skep.entity.CommandResult;
import io.skep.model.spec.ServiceSpec;
import io.skep.state.SwarmView;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * Changes services based on observations from outside the swarm, such as load or image digests. A
 * loop makes the decisions but does no I/O: its driver (an actor or the simulation) feeds it events
 * and executes the steps that it returns. Its state may be lost when the leader changes. Not
 * thread-safe.
 *
 * @param <Q> a request to an external system
 * @param <A> the response
 */
public interface ControlLoop<Q, A> {
  /** How often {@link #tick} should be called. */
  Duration TICK = Duration.ofSeconds(1);

  /** After this time a request is cancelled, and a later response is ignored. */
  Duration REQUEST_TIMEOUT = Duration.ofMinutes(1);

  /** Returns the name that the log records as the issuer of the loop's commands. */
  String name();

  /** Whether a service with this spec has opted in to this loop. Thread-safe. */
  boolean appliesTo(ServiceSpec spec);

  /** Advances time: {@code elapsed} is monotonic, whereas the wall-clock {@code now} may jump. */
  List<LoopStep<Q>> tick(SwarmView view, Duration elapsed, Instant now);

  List<LoopStep<Q>> onResponse(SwarmView view, Q request, A response);

  List<LoopStep<Q>> onFailure(SwarmView view, Q request, String reason);

  /** Handles the result of a service change; {@code view}, the swarm's state, already has it. */
  List<LoopStep<Q>> onExecuted(
      SwarmView view, LoopStep.ServiceChange<Q> change, CommandResult result);

  /** Whether the loop needs no ticks until a service opts in. */
  boolean isIdle();

  List<AutomationProblem> problems();
}
