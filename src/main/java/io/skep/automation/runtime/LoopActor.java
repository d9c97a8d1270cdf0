package io.skep.automation.runtime;

import io.skep.automation.ControlLoop;
import io.skep.automation.Step;
import io.skep.automation.Trouble;
import io.skep.command.Commands;
import io.skep.entity.CommandResult;
import io.skep.entity.refusal.CommandRefused;
import io.skep.model.Cause;
import io.skep.model.EntityKind;
import io.skep.model.IdSource;
import io.skep.model.Meta;
import io.skep.model.Principal;
import io.skep.model.ServiceId;
import io.skep.state.LiveView;
import io.skep.state.LoggedEvent;
import io.skep.state.SwarmView;
import io.skep.state.ViewListener;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.PreRestart;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An actor that drives a {@link ControlLoop}: it feeds the loop ticks and responses, and executes
 * the loop's steps. Each request runs on its own virtual thread, so that a slow one delays no
 * other; these threads are interrupted when the actor stops.
 */
public final class LoopActor<Q, A> {
  private static final Logger LOG = LoggerFactory.getLogger(LoopActor.class);

  /** Performs a request to an external system; blocks. */
  interface Source<Q, A> {
    A answer(Q question) throws IOException, InterruptedException;
  }

  /** The actor's dependencies. The listener gets all problems on each change; it must not block. */
  record Surroundings(
      LiveView view,
      Commands commands,
      InstantSource clock,
      IdSource ids,
      Consumer<List<Trouble>> troubles) {}

  /** The actor's messages, all of which it sends to itself. */
  public sealed interface Message {}

  private record Tick() implements Message {}

  private record Wake() implements Message {}

  /** Work to run on the actor. Names its target instance, because it may arrive after a restart. */
  private record Returned(LoopActor<?, ?> to, Runnable handling) implements Message {}

  private final ActorRef<Message> self;
  private final TimerScheduler<Message> timers;
  private final Surroundings around;
  private final ControlLoop<Q, A> loop;
  private final Source<Q, A> source;
  private final ViewListener listener = this::changed;
  private final Map<Q, Thread> asking = new HashMap<>();
  private boolean ticking;
  private List<Trouble> shown = List.of();

  private LoopActor(
      ActorRef<Message> self,
      TimerScheduler<Message> timers,
      Surroundings around,
      ControlLoop<Q, A> loop,
      Source<Q, A> source) {
    this.self = self;
    this.timers = timers;
    this.around = around;
    this.loop = loop;
    this.source = source;
  }

  /** Returns the behavior, which creates a new loop at each start. */
  static <Q, A> Behavior<Message> create(
      Surroundings around, Supplier<ControlLoop<Q, A>> loops, Source<Q, A> source) {
    return Behaviors.<Message>setup(
        context ->
            Behaviors.withTimers(
                timers ->
                    new LoopActor<>(context.getSelf(), timers, around, loops.get(), source)
                        .start()));
  }

  private Behavior<Message> start() {
    around.view().listen(listener);
    self.tell(new Wake());
    return Behaviors.receive(Message.class)
        .onAnyMessage(this::receive)
        .onSignal(PostStop.class, signal -> end())
        .onSignal(PreRestart.class, signal -> end())
        .build();
  }

  private Behavior<Message> end() {
    around.view().unlisten(listener);
    asking.values().forEach(Thread::interrupt);
    around.troubles().accept(List.of());
    return Behaviors.same();
  }

  /** Runs on the thread that feeds the view. */
  private void changed(SwarmView view, List<LoggedEvent> events) {
    for (LoggedEvent event : events) {
      if (event.kind() == EntityKind.SERVICE
          && view.service(new ServiceId(event.id()))
              .filter(service -> loop.concerns(service.value().spec()))
              .isPresent()) {
        self.tell(new Wake());
        return;
      }
    }
  }

  private Behavior<Message> receive(Message message) {
    switch (message) {
      case Tick tick -> tick(ControlLoop.TICK);
      case Wake wake -> {
        if (!ticking) {
          tick(Duration.ZERO);
        }
      }
      case Returned returned -> {
        if (returned.to().equals(this)) {
          returned.handling().run();
        }
      }
    }
    return Behaviors.same();
  }

  private void tick(Duration passed) {
    List<Step<Q>> steps = loop.tick(view(), passed, around.clock().instant());
    ticking = !loop.isIdle();
    if (ticking) {
      timers.startSingleTimer(new Tick(), ControlLoop.TICK);
    }
    take(steps);
  }

  private void take(List<Step<Q>> steps) {
    for (Step<Q> step : steps) {
      switch (step) {
        case Step.Ask<Q>(Q question) ->
            asking.put(question, Thread.ofVirtual().name(loop.name()).start(() -> ask(question)));
        case Step.Cancel<Q>(Q question) -> {
          Thread thread = asking.remove(question);
          if (thread != null) {
            thread.interrupt();
          }
        }
        case Step.Change<Q> change -> send(change);
        case Step.Report<Q>(Trouble trouble) -> report(trouble);
      }
    }
    List<Trouble> troubles = loop.troubles();
    if (!troubles.equals(shown)) {
      shown = troubles;
      around.troubles().accept(troubles);
    }
  }

  /** Runs on the request's own thread. */
  private void ask(Q question) {
    try {
      A answer = source.answer(question);
      answered(question, () -> loop.observed(view(), question, answer));
    } catch (IOException e) {
      answered(question, () -> loop.failed(view(), question, String.valueOf(e.getMessage())));
    } catch (InterruptedException cancelled) {
      LOG.debug("{} has given up {}", loop.name(), question);
    } catch (RuntimeException e) {
      // An unexpected response for one service must not restart the loop for all services.
      LOG.error("{} failed at {}", loop.name(), question, e);
      answered(
          question, () -> loop.failed(view(), question, "internal error; see the daemon's log"));
    }
  }

  private void answered(Q question, Supplier<List<Step<Q>>> steps) {
    onActor(
        () -> {
          asking.remove(question);
          take(steps.get());
        });
  }

  private void send(Step.Change<Q> change) {
    var _ =
        around
            .commands()
            .service(change.id(), change.command(), meta(around.ids().next(), change.reason()))
            .exceptionally(failure -> new CommandResult.Unavailable(failure.toString()))
            .thenAccept(result -> onActor(() -> take(loop.executed(view(), change, result))));
  }

  private void report(Trouble trouble) {
    LOG.warn("{} of service {}: {}", loop.name(), trouble.service(), trouble.text());
    String id = around.ids().next();
    var _ =
        around
            .commands()
            .refusal(
                id,
                new CommandRefused(
                    EntityKind.SERVICE.toString(), trouble.service(), trouble.text()),
                meta(id, "the service's labels"));
  }

  private void onActor(Runnable handling) {
    self.tell(new Returned(this, handling));
  }

  private SwarmView view() {
    return around.view().current();
  }

  private Meta meta(String id, String reason) {
    return new Meta(
        around.clock().instant(), Principal.system(loop.name()), Cause.command(id, reason));
  }
}
