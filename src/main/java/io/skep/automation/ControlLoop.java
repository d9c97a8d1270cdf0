package io.skep.automation;

import io.skep.entity.CommandResult;
import io.skep.model.spec.ServiceSpec;
import io.skep.state.SwarmView;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * Changes services by what is observed outside the swarm. A loop decides everything and does
 * nothing: its driver, an actor or the simulation, tells it what happens and takes the steps that
 * it returns. It remembers only what a new leader can do without. Not thread-safe.
 *
 * @param <Q> a question to the outside
 * @param <A> its answer
 */
public interface ControlLoop<Q, A> {
  /** How often {@link #tick} should be called. */
  Duration TICK = Duration.ofSeconds(1);

  /** How long a question may take. Then it is cancelled, and a later answer is ignored. */
  Duration PATIENCE = Duration.ofMinutes(1);

  /** Returns its name, for the principal of its commands. */
  String name();

  /** Whether a service with this spec asks for it. Thread-safe. */
  boolean concerns(ServiceSpec spec);

  /**
   * Lets time pass.
   *
   * @param passed the time since the last tick by a timer, which does not jump
   * @param now the time of day, which may jump
   */
  List<Step<Q>> tick(SwarmView view, Duration passed, Instant now);

  /** Takes the answer to a {@link Step.Ask}. */
  List<Step<Q>> observed(SwarmView view, Q question, A answer);

  /** Takes the reason why a {@link Step.Ask} has no answer. */
  List<Step<Q>> failed(SwarmView view, Q question, String reason);

  /** Takes the result of a {@link Step.Change}; the view holds what it wrote. */
  List<Step<Q>> executed(SwarmView view, Step.Change<Q> change, CommandResult result);

  /** Whether it needs no tick until a service {@link #concerns} it. */
  boolean isIdle();

  /** Returns the troubles that last. */
  List<Trouble> troubles();
}
