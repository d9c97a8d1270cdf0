package io.skep.leader;

import io.skep.state.LiveView;
import io.skep.state.ViewListener;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * One control loop of the leader.
 *
 * @param name its name in {@code skep health}
 * @param behavior is called at each start and restart
 * @param connection is called once in a term, before the leader accepts commands, with a reference
 *     that survives restarts
 * @param <M> the messages of its actor
 */
public record Duty<M>(
    String name,
    Function<DutyReport, Behavior<M>> behavior,
    Function<ActorRef<M>, Connection> connection) {

  /**
   * Ties a duty to what is outside its actor.
   *
   * @param open is run once the leader accepts commands
   * @param close is run when the term ends
   */
  public record Connection(Runnable open, Runnable close) {}

  /** A duty that nothing outside its actor refers to. */
  static <M> Duty<M> of(String name, Function<DutyReport, Behavior<M>> behavior) {
    return new Duty<>(name, behavior, _ -> new Connection(() -> {}, () -> {}));
  }

  /** A duty that is shown every event of the term. */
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
          var _ = live.listen(forward);
          return new Connection(() -> {}, () -> live.unlisten(forward));
        });
  }
}
