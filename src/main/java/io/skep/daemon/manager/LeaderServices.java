package io.skep.daemon.manager;

import io.skep.command.CommandContext;
import io.skep.command.EntityCommands;
import io.skep.command.EntityRouter;
import io.skep.command.PendingAnswers;
import io.skep.daemon.settings.Settings;
import io.skep.dispatcher.NodeClocks;
import io.skep.dispatcher.NodeMonitoring;
import io.skep.leader.LeaderCommands;
import io.skep.leader.RoleManager;
import io.skep.model.Decrypter;
import io.skep.model.IdSource;
import io.skep.model.NodeId;
import io.skep.model.limit.Limits;
import io.skep.orchestrator.Orchestrator;
import io.skep.protocol.DispatcherMessage;
import io.skep.raft.Managers;
import io.skep.state.LiveView;
import java.time.InstantSource;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * The actors that the leader runs during a term: first the entities' router, then the actors that
 * send commands to the entities.
 */
public final class LeaderServices {
  private LeaderServices() {}

  /**
   * What the leader's actors need.
   *
   * @param committed the index of the last committed event
   * @param trouble why the journal cannot write; empty if it can
   * @param commands gets the commands of this term
   * @param managers the Raft group, which is kept in line with the roles of the nodes
   * @param unreachable the nodes that the gossip reports as unreachable or as having left
   * @param clocks gets the clock readings of all nodes
   * @param leading is notified when this node starts and stops being the leader
   * @param founded completes when the swarm has stored this node, so that its agent can connect
   * @param opener decrypts values that were encrypted with the swarm's cipher
   */
  public record Dependencies(
      Settings settings,
      LiveView view,
      LongSupplier committed,
      Supplier<Optional<String>> trouble,
      LeaderCommands commands,
      Managers managers,
      Supplier<Set<NodeId>> unreachable,
      NodeClocks clocks,
      Leading leading,
      CompletionStage<Void> founded,
      InstantSource clock,
      IdSource ids,
      Decrypter opener) {}

  /** Is notified when this node starts and stops being the leader. */
  public interface Leading {
    /** This node is the leader and runs this dispatcher. */
    void lead(ActorRef<DispatcherMessage> dispatcher);

    /** This node is no longer the leader. */
    void follow();
  }

  /**
   * The behavior for one term. If one of the actors stops, all of them are stopped and restarted.
   */
  static Behavior<Void> create(Dependencies dependencies, long term) {
    return Behaviors.setup(
        context -> {
          Limits limits = Limits.of(dependencies.settings().all());
          PendingAnswers open = new PendingAnswers();
          ActorRef<EntityRouter.Message> router =
              context.spawn(
                  EntityRouter.create(
                      dependencies.settings().entityIdle(),
                      dependencies.settings().entityMaximumWaiting(),
                      open),
                  "entities");
          context.watch(router);
          EntityCommands commands =
              EntityCommands.patient(
                  router,
                  open,
                  new CommandContext(
                      dependencies.view(),
                      dependencies.committed(),
                      dependencies.trouble(),
                      limits),
                  managers ->
                      dependencies.managers().isQuorum(member -> managers.test(new NodeId(member))),
                  dependencies.settings().entityMaximumWaiting());
          dependencies.commands().follow(commands.within(dependencies.settings().commandTimeout()));
          ActorRef<DispatcherMessage> managers =
              context.spawn(
                  Orchestrator.create(
                      dependencies.view(),
                      commands,
                      dependencies.committed(),
                      dependencies.clock(),
                      dependencies.ids(),
                      term,
                      dependencies.opener(),
                      NodeMonitoring.gossip(
                          dependencies.unreachable(),
                          dependencies.settings().membership().failureDetector(),
                          dependencies.clocks()),
                      limits),
                  "orchestration");
          context.watch(managers);
          context.watch(
              context.spawn(
                  Behaviors.supervise(
                          RoleManager.create(
                              dependencies.managers(),
                              dependencies.view(),
                              commands,
                              dependencies.clock(),
                              dependencies.ids()))
                      .onFailure(SupervisorStrategy.restart()),
                  "managers"));
          dependencies.founded().thenRun(() -> dependencies.leading().lead(managers));
          return Behaviors.receive(Void.class)
              .onSignal(
                  PostStop.class,
                  stopped -> {
                    dependencies.leading().follow();
                    return Behaviors.same();
                  })
              .build();
        });
  }
}
