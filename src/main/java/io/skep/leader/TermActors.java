package io.skep.leader;

import io.skep.command.CommandContext;
import io.skep.command.CreationFastPath;
import io.skep.command.EntityCommands;
import io.skep.command.EntityRouter;
import io.skep.command.InitialEntityStates;
import io.skep.command.PendingResults;
import io.skep.command.SwarmClock;
import io.skep.journal.SwarmJournal;
import io.skep.leader.term.Term;
import io.skep.model.Decrypter;
import io.skep.model.IdSource;
import io.skep.model.NodeId;
import io.skep.model.limit.Limits;
import io.skep.state.LiveView;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;

/**
 * Starts the leader's actors for one Raft term: first the event-sourced entities, then the control
 * loops ({@link Duties}) that send them commands.
 */
public final class TermActors {
  private TermActors() {}

  /** The dependencies of the actors; {@code duties} lists the control loops for a term. */
  public record Dependencies(
      Settings settings,
      SwarmJournal journal,
      SwarmClock clock,
      IdSource ids,
      Decrypter decrypter,
      Function<Term, List<Duty<?>>> duties) {}

  /** The leader's settings; {@code maxQueuedCommands} may wait for one entity or lock. */
  public record Settings(
      Duration entityIdleTimeout, int maxQueuedCommands, Duration commandTimeout, Limits limits) {}

  /**
   * Creates the behavior for one term; it stops if the entities stop, as no control loop works
   * without them. Points {@code leaderCommands} at this term's entities. The listener receives the
   * running control loops when they start, and null when they stop.
   */
  public static Behavior<Void> create(
      Dependencies dependencies,
      LiveView view,
      long termNumber,
      LeaderCommands leaderCommands,
      Consumer<@Nullable RunningDuties> dutiesListener) {
    return Behaviors.setup(
        context -> {
          dependencies.clock().becomeLeader(view.current());
          EntityCommands commands = entities(context, dependencies, view);
          Term term =
              new Term(
                  termNumber,
                  view,
                  commands,
                  commands.withTimeout(dependencies.settings().commandTimeout()),
                  dependencies.journal().log()::lastIndex,
                  dependencies.clock(),
                  dependencies.ids(),
                  dependencies.decrypter(),
                  dependencies.settings().limits());
          RunningDuties duties =
              RunningDuties.start(context, dependencies.duties().apply(term), term.clock());
          leaderCommands.setTarget(term.commandsWithTimeout());
          duties.open(); // connects the control loops to the other components
          dutiesListener.accept(duties);
          return Behaviors.receive(Void.class)
              .onSignal(
                  PostStop.class,
                  stopped -> {
                    dutiesListener.accept(null);
                    duties.close();
                    dependencies.clock().becomeFollower();
                    return Behaviors.same();
                  })
              .build();
        });
  }

  private static EntityCommands entities(
      ActorContext<?> context, Dependencies dependencies, LiveView view) {
    Settings settings = dependencies.settings();
    SwarmJournal journal = dependencies.journal();
    PendingResults pendingResults = new PendingResults();
    CreationFastPath fastPath = new CreationFastPath(journal::writeFirstEvents);
    ActorRef<EntityRouter.Message> router =
        context.spawn(
            EntityRouter.create(
                settings.entityIdleTimeout(),
                settings.maxQueuedCommands(),
                pendingResults,
                new InitialEntityStates(
                    view, journal.log()::lastIndex, journal.log()::isPartlyArchived),
                fastPath),
            "entities",
            DispatcherSelector.fromConfig("skep-entities-dispatcher"));
    context.watch(router);
    return EntityCommands.withoutTimeout(
        router,
        fastPath,
        pendingResults,
        new CommandContext(
            view,
            journal.log()::lastIndex,
            () -> journal.whyUnavailable().map(Throwable::getMessage),
            settings.limits(),
            dependencies.clock()::stamp), // adds the clock's offset to event metadata
        managers -> journal.managers().isQuorum(member -> managers.test(new NodeId(member))),
        settings.maxQueuedCommands());
  }
}
