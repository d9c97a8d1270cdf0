package io.skep.orchestrator;

import io.skep.command.Commands;
import io.skep.dispatcher.Dispatcher;
import io.skep.dispatcher.NodeMonitoring;
import io.skep.model.Decrypter;
import io.skep.model.IdSource;
import io.skep.model.TaskId;
import io.skep.model.limit.Limits;
import io.skep.protocol.DispatcherMessage;
import io.skep.state.LiveView;
import java.time.Duration;
import java.time.InstantSource;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * The components that run only on the leader: scheduler, orchestrator, reaper, constraint enforcer
 * and dispatcher. Each restarts on its own when it fails.
 *
 * <p>Start it when the leader's view is complete, and stop it when the leadership is lost. It
 * forwards all messages to the dispatcher.
 */
public final class Orchestrator {
  private static final Duration SHORTEST_BACKOFF = Duration.ofMillis(200);
  private static final Duration LONGEST_BACKOFF = Duration.ofSeconds(10);
  private static final double JITTER = 0.2;

  private Orchestrator() {}

  /** Creates the behavior for one term of leadership, with the default limits. */
  public static Behavior<DispatcherMessage> create(
      LiveView live,
      Commands commands,
      LongSupplier committed,
      InstantSource clock,
      IdSource ids,
      long term,
      Decrypter decrypter,
      NodeMonitoring nodeMonitoring) {
    return create(
        live, commands, committed, clock, ids, term, decrypter, nodeMonitoring, Limits.DEFAULT);
  }

  /**
   * Creates the behavior for one term of leadership.
   *
   * @param live this manager's view, which holds all events of earlier terms
   * @param commands must have no timeout: if a command of the last plan were still in progress, the
   *     next plan would repeat it
   * @param committed the index of the last committed event
   * @param term is sent with every assignment
   * @param decrypter decrypts the registry credentials of services
   * @param nodeMonitoring how nodes are monitored
   * @param limits services above them get no further slots
   */
  public static Behavior<DispatcherMessage> create(
      LiveView live,
      Commands commands,
      LongSupplier committed,
      InstantSource clock,
      IdSource ids,
      long term,
      Decrypter decrypter,
      NodeMonitoring nodeMonitoring,
      Limits limits) {
    return Behaviors.setup(
        context -> {
          ServicePlanner services = new ServicePlanner(() -> new TaskId(ids.next()), limits);
          spawn(
              context, PlanExecutor.create(services, live, commands, committed, clock), "services");
          spawn(
              context,
              PlanExecutor.create(new TaskReaper(limits), live, commands, committed, clock),
              "reaper");
          spawn(
              context,
              PlanExecutor.create(new ConstraintEnforcer(), live, commands, committed, clock),
              "nodes");
          spawn(
              context,
              PlanExecutor.create(new RootRotationReconciler(), live, commands, committed, clock),
              "roots");
          spawn(context, SchedulerActor.create(live, commands, clock), "scheduler");
          ActorRef<DispatcherMessage> dispatcher =
              spawn(
                  context,
                  Dispatcher.create(live, commands, clock, ids, term, decrypter, nodeMonitoring),
                  "dispatcher");
          return Behaviors.receiveMessage(
              message -> {
                dispatcher.tell(message);
                return Behaviors.same();
              });
        });
  }

  private static <M> ActorRef<M> spawn(ActorContext<?> context, Behavior<M> behavior, String name) {
    return context.spawn(
        Behaviors.supervise(behavior)
            .onFailure(
                SupervisorStrategy.restartWithBackoff(SHORTEST_BACKOFF, LONGEST_BACKOFF, JITTER)),
        name);
  }
}
