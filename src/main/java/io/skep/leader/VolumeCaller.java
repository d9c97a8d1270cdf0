package io.skep.leader;

import io.skep.entity.CommandResult;
import io.skep.entity.volume.VolumeEvent;
import io.skep.external.csi.VolumeDrivers;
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
  private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(15);

  sealed interface Message {}

  private record Check() implements Message {}

  private record CallFinished(VolumeCall call, VolumeLoop.Result result) implements Message {}

  private final Term term; // the leader's context for its current Raft term
  private final VolumeDrivers drivers;
  private final AgentQuestions agents;
  private final Supplier<CompletionStage<OptionalLong>> confirmLeadership;
  private final long startNanos = System.nanoTime();
  private final AtomicBoolean checkQueued = new AtomicBoolean();

  private VolumeCaller(
      Term term,
      VolumeDrivers drivers,
      AgentQuestions agents,
      Supplier<CompletionStage<OptionalLong>> confirmLeadership) {
    this.term = term;
    this.drivers = drivers;
    this.agents = agents;
    this.confirmLeadership = confirmLeadership;
  }

  /** {@code confirmLeadership} yields the last log index; empty if this manager is no leader. */
  static Behavior<Message> create(
      Term term,
      VolumeDrivers drivers,
      AgentQuestions agents,
      Supplier<CompletionStage<OptionalLong>> confirmLeadership) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers ->
                    new VolumeCaller(term, drivers, agents, confirmLeadership)
                        .run(context, timers)));
  }

  private Behavior<Message> run(ActorContext<Message> context, TimerScheduler<Message> timers) {
    var self = context.getSelf();
    ViewListener listener =
        (view, _) -> {
          if (!view.shared().volumes().all().isEmpty() && !checkQueued.getAndSet(true)) {
            self.tell(new Check());
          }
        };
    VolumeLoop loop = new VolumeLoop(term.view().addListener(listener));
    self.tell(new Check());
    return Behaviors.receive(Message.class)
        .onAnyMessage(
            message -> {
              if (message instanceof CallFinished ended) {
                loop.recordResult(ended.call(), ended.result(), elapsed());
              }
              startDueCalls(loop, context, timers);
              return Behaviors.same();
            })
        .onSignal(PostStop.class, _ -> stop(listener))
        .onSignal(PreRestart.class, _ -> stop(listener))
        .build();
  }

  private Behavior<Message> stop(ViewListener listener) {
    term.view().removeListener(listener);
    return Behaviors.same();
  }

  private Duration elapsed() {
    return Duration.ofNanos(System.nanoTime() - startNanos);
  }

  private void startDueCalls(
      VolumeLoop loop, ActorContext<Message> context, TimerScheduler<Message> timers) {
    checkQueued.set(false);
    SwarmView view = term.view().current();
    for (VolumeCall call : loop.startDueCalls(view, elapsed())) {
      long deadline = System.nanoTime() + VolumeLoop.CALL_TIMEOUT.toNanos();
      context.pipeToSelf(
          CompletableFuture.supplyAsync(
              () -> execute(view, call, deadline), Thread.ofVirtual().name("volume-call")::start),
          (result, failure) -> {
            if (failure != null) {
              LOG.error("{} has failed", call, failure);
            }
            return new CallFinished(call, result == null ? VolumeLoop.Result.FAILED : result);
          });
    }
    loop.nextDue()
        .ifPresent(
            at -> timers.startSingleTimer(new Check(), at.minus(elapsed()).abs().plusMillis(1)));
  }

  private VolumeLoop.Result execute(SwarmView view, VolumeCall call, long deadline) {
    DriverRequest request = DriverRequest.of(view, call, term.decrypter());
    NodeId node = call.asked(); // the node whose driver is called; null for the leader's
    Optional<VolumeEvent> outcome =
        node != null
            ? join(agents.ask(node, request.nodeRequest(), REPLY_TIMEOUT)).flatMap(request::outcome)
            : Optional.of(request)
                .filter(_ -> isStillDue(call))
                .map(it -> it.execute(drivers, deadline));
    if (outcome.isEmpty()) {
      return VolumeLoop.Result.UNKNOWN;
    }
    long cause = // the log index of the volume's last event
        Optional.ofNullable(term.view().current().shared().volumes().all().get(call.volume()))
            .map(Versioned::index)
            .orElse(request.version());
    Meta meta = new Meta(term.clock().instant(), PRINCIPAL, Cause.event(cause));
    CommandResult stored =
        join(term.commands().volume(call.volume(), call.recordCommand(outcome.get()), meta));
    if (outcome.get() instanceof VolumeEvent.VolumeFailed) {
      return VolumeLoop.Result.FAILED;
    }
    return stored instanceof CommandResult.Done
        ? VolumeLoop.Result.DONE
        : VolumeLoop.Result.UNKNOWN;
  }

  /** Whether this manager still leads, and the call is still due after all committed events. */
  private boolean isStillDue(VolumeCall call) {
    OptionalLong lastIndex = join(confirmLeadership.get());
    return lastIndex.isPresent()
        && VolumeCalls.due(join(term.view().whenReached(lastIndex.getAsLong())), call.volume())
            .contains(call);
  }

  private static <T> T join(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }
}
