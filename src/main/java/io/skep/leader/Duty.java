package io.skep.leader;

import io.skep.state.LiveView;
import io.skep.state.ViewListener;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * One control loop of the leader, which runs as an actor for one Raft term.
 *
 * @param name the name shown by {@code skep health}
 * @param behavior creates the actor's behavior at each start and restart, given its health report
 * @param connection returns the hooks that connect the actor to other components. Called once per
 *     term, before the leader accepts commands, with an actor reference that survives restarts.
 */
public record Duty<M>(
    String name,
    Function<DutyReport, Behavior<M>> behavior,
    Function<ActorRef<M>, Connection> connection) {

  /** {@code open} runs once the leader accepts commands, {@code close} when the term ends. */
  public record Connection(Runnable open, Runnable close) {}

  /** Returns a duty whose actor no other component refers to. */
  static <M> Duty<M> of(String name, Function<DutyReport, Behavior<M>> behavior) {
    return new Duty<>(name, behavior, _ -> new Connection(() -> {}, () -> {}));
  }

  /** Returns a duty that passes every event of the term to the listener. */
  static Duty<Runnable> listening(String name, LiveView live, ViewListener listener) {
    return new Duty<>(
        name,
        report ->
            Behaviors.receiveMessage(
                change -> {
                  change.run();
                  return Behaviors.same();
                }),
        actor -> {
          ViewListener forward = (view, events) -> actor.tell(() -> listener.changed(view, events));
          var _ = live.addListener(forward);
          return new Connection(() -> {}, () -> live.removeListener(forward));
        });
  }
}
