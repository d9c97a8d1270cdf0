package io.skep.leader;

import io.skep.agent.csi.VolumeDrivers;
import io.skep.entity.CommandResult;
import io.skep.entity.volume.VolumeEvent;
import io.skep.leader.term.Term;
import io.skep.model.Cause;
import io.skep.model.Meta;
import io.skep.model.NodeId;
import io.skep.model.Principal;
import io.skep.orchestrator.volume.VolumeCall;
import io.skep.orchestrator.volume.VolumeCalls;
import io.skep.orchestrator.volume.VolumeLoop;
import io.skep.protocol.AgentQuestions;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import io.skep.state.ViewListener;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.PreRestart;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The leader's actor that calls the drivers of cluster volumes. {@link VolumeLoop} decides which
 * calls are due; each runs on its own thread, and its outcome is stored as an event of the volume.
 */
final class VolumeCaller {
  private static final Logger LOG = LoggerFactory.getLogger(VolumeCaller.class);
  private static final Principal PRINCIPAL = Principal.system("volumes");

  /** A node that takes longer keeps working, and reports the result when it is asked again. */
  private static final Duration ANSWER = Duration.ofSeconds(15);

  sealed interface Message {}

  private record Look() implements Message {}

  private record Ended(VolumeCall call, VolumeLoop.Result result) implements Message {}

  private final Term term;
  private final VolumeDrivers drivers;
  private final AgentQuestions agents;
  private final Supplier<CompletionStage<OptionalLong>> confirmation;
  private final long begun = System.nanoTime();
  private final AtomicBoolean looks = new AtomicBoolean();

  private VolumeCaller(
      Term term,
      VolumeDrivers drivers,
      AgentQuestions agents,
      Supplier<CompletionStage<OptionalLong>> confirmation) {
    this.term = term;
    this.drivers = drivers;
    this.agents = agents;
    this.confirmation = confirmation;
  }

  /**
   * Creates the actor.
   *
   * @param confirmation confirms the leadership with the other managers; yields the length of the
   *     log, or empty if this manager is not the leader
   */
  static Behavior<Message> create(
      Term term,
      VolumeDrivers drivers,
      AgentQuestions agents,
      Supplier<CompletionStage<OptionalLong>> confirmation) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers ->
                    new VolumeCaller(term, drivers, agents, confirmation).run(context, timers)));
  }

  private Behavior<Message> run(ActorContext<Message> context, TimerScheduler<Message> timers) {
    var self = context.getSelf();
    ViewListener listener =
        (view, _) -> {
          if (!view.shared().volumes().all().isEmpty() && !looks.getAndSet(true)) {
            self.tell(new Look());
          }
        };
    VolumeLoop loop = new VolumeLoop(term.view().listen(listener));
    self.tell(new Look());
    return Behaviors.receive(Message.class)
        .onAnyMessage(
            message -> {
              if (message instanceof Ended ended) {
                loop.ended(ended.call(), ended.result(), now());
              }
              look(loop, context, timers);
              return Behaviors.same();
            })
        .onSignal(PostStop.class, _ -> stop(listener))
        .onSignal(PreRestart.class, _ -> stop(listener))
        .build();
  }

  private Behavior<Message> stop(ViewListener listener) {
    term.view().unlisten(listener);
    return Behaviors.same();
  }

  private Duration now() {
    return Duration.ofNanos(System.nanoTime() - begun);
  }

  private void look(
      VolumeLoop loop, ActorContext<Message> context, TimerScheduler<Message> timers) {
    looks.set(false);
    SwarmView view = term.view().current();
    for (VolumeCall call : loop.begin(view, now())) {
      long deadline = System.nanoTime() + VolumeLoop.LEASE.toNanos();
      context.pipeToSelf(
          CompletableFuture.supplyAsync(
              () -> make(view, call, deadline), Thread.ofVirtual().name("volume-call")::start),
          (result, failure) -> {
            if (failure != null) {
              LOG.error("{} has failed", call, failure);
            }
            return new Ended(call, result == null ? VolumeLoop.Result.FAILED : result);
          });
    }
    loop.next()
        .ifPresent(at -> timers.startSingleTimer(new Look(), at.minus(now()).abs().plusMillis(1)));
  }

  private VolumeLoop.Result make(SwarmView view, VolumeCall call, long deadline) {
    DriverRequest request = DriverRequest.of(view, call, term.decrypter());
    NodeId node = call.asked();
    Optional<VolumeEvent> outcome =
        node != null
            ? join(agents.ask(node, request.question(), ANSWER)).flatMap(request::outcome)
            : Optional.of(request)
                .filter(_ -> isStillDue(call))
                .map(it -> it.control(drivers, deadline));
    if (outcome.isEmpty()) {
      return VolumeLoop.Result.UNKNOWN;
    }
    long cause =
        Optional.ofNullable(term.view().current().shared().volumes().all().get(call.volume()))
            .map(Versioned::index)
            .orElse(request.version());
    Meta meta = new Meta(term.clock().instant(), PRINCIPAL, Cause.event(cause));
    CommandResult stored =
        join(term.commands().volume(call.volume(), call.record(outcome.get()), meta));
    if (outcome.get() instanceof VolumeEvent.VolumeFailed) {
      return VolumeLoop.Result.FAILED;
    }
    return stored instanceof CommandResult.Done
        ? VolumeLoop.Result.DONE
        : VolumeLoop.Result.UNKNOWN;
  }

  /** Whether this manager still leads, and the call is still due after all committed events. */
  private boolean isStillDue(VolumeCall call) {
    OptionalLong length = join(confirmation.get());
    return length.isPresent()
        && VolumeCalls.due(join(term.view().reached(length.getAsLong())), call.volume())
            .contains(call);
  }

  private static <T> T join(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }
}
