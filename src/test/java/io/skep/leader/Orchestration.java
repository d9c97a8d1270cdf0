package io.skep.leader;

import io.skep.command.Commands;
import io.skep.command.SwarmClock;
import io.skep.dispatcher.NoProbes;
import io.skep.leader.term.Term;
import io.skep.model.IdSource;
import io.skep.model.Sealed;
import io.skep.model.limit.Limits;
import io.skep.protocol.DispatcherMessage;
import io.skep.state.LiveView;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** The duties that run tasks, for tests with commands of their own. */
public final class Orchestration {
  private Orchestration() {}

  /** Runs them for one term, and forwards all messages to the dispatcher. */
  public static Behavior<DispatcherMessage> create(
      LiveView live, Commands commands, IdSource ids, long number) {
    SwarmClock clock = new SwarmClock(InstantSource.system(), System::nanoTime);
    Term term =
        new Term(
            number,
            live,
            commands,
            commands,
            () -> live.current().index(),
            clock,
            ids,
            Sealed::base64,
            Limits.DEFAULT);
    return Behaviors.setup(
        context -> {
          CompletableFuture<ActorRef<DispatcherMessage>> dispatcher = new CompletableFuture<>();
          RunningDuties.start(
                  context,
                  Duties.orchestration(term, NoProbes.monitoring(), dispatcher::complete),
                  clock)
              .open();
          return Behaviors.receiveMessage(
              message -> {
                dispatcher.join().tell(message);
                return Behaviors.same();
              });
        });
  }
}
