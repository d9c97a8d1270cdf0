package io.skep.automation.runtime;

import io.skep.automation.AutomationProblem;
import io.skep.automation.ControlLoop;
import io.skep.automation.LoopStep;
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
 * An actor that drives a {@link ControlLoop}, such as the autoscaler: feeds it ticks and the
 * responses ({@code A}) to its requests ({@code Q}), and executes its steps. Each request has its
 * own virtual thread, so a slow one delays no other; all are interrupted when the actor stops.
 */
public final class LoopActor<Q, A> {
  private static final Logger LOG = LoggerFactory.getLogger(LoopActor.class);

  /** Performs a request to an external system; blocks. */
  interface ExternalCall<Q, A> {
    A call(Q request) throws IOException, InterruptedException;
  }

  /** The actor's dependencies. The listener gets all problems on each change; it must not block. */
  record Dependencies(
      LiveView view,
      Commands commands,
      InstantSource clock,
      IdSource ids,
      Consumer<List<AutomationProblem>> problemListener) {}

  public sealed interface Message {}

  private record Tick() implements Message {}

  private record Wake() implements Message {} // starts ticking if the loop is idle

  /** Work to run on the actor. Names its target instance, because it may arrive after a restart. */
  private record Callback(LoopActor<?, ?> target, Runnable action) implements Message {}

  private final ActorRef<Message> self;
  private final TimerScheduler<Message> timers;
  private final Dependencies deps;
  private final ControlLoop<Q, A> loop;
  private final ExternalCall<Q, A> externalCall;
  private final ViewListener listener = this::onViewChanged;
  private final Map<Q, Thread> requestThreads = new HashMap<>();
  private boolean ticking;
  private List<AutomationProblem> publishedProblems = List.of();

  private LoopActor(
      ActorRef<Message> self,
      TimerScheduler<Message> timers,
      Dependencies deps,
      ControlLoop<Q, A> loop,
      ExternalCall<Q, A> externalCall) {
    this.self = self;
    this.timers = timers;
    this.deps = deps;
    this.loop = loop;
    this.externalCall = externalCall;
  }

  static <Q, A> Behavior<Message> create(
      Dependencies deps, Supplier<ControlLoop<Q, A>> loops, ExternalCall<Q, A> externalCall) {
    return Behaviors.<Message>setup(
        context ->
            Behaviors.withTimers(
                timers ->
                    new LoopActor<>(context.getSelf(), timers, deps, loops.get(), externalCall)
                        .start()));
  }

  private Behavior<Message> start() {
    deps.view().addListener(listener);
    self.tell(new Wake());
    return Behaviors.receive(Message.class)
        .onAnyMessage(this::receive)
        .onSignal(PostStop.class, signal -> stop())
        .onSignal(PreRestart.class, signal -> stop())
        .build();
  }

  private Behavior<Message> stop() {
    deps.view().removeListener(listener);
    requestThreads.values().forEach(Thread::interrupt);
    deps.problemListener().accept(List.of());
    return Behaviors.same();
  }

  /** Runs on the thread that applies events to the view, the swarm's in-memory state. */
  private void onViewChanged(SwarmView view, List<LoggedEvent> events) {
    for (LoggedEvent event : events) {
      if (event.kind() == EntityKind.SERVICE
          && view.service(new ServiceId(event.id()))
              .filter(service -> loop.appliesTo(service.value().spec()))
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
      case Callback callback -> {
        if (callback.target().equals(this)) {
          callback.action().run();
        }
      }
    }
    return Behaviors.same();
  }

  private void tick(Duration elapsed) {
    List<LoopStep<Q>> steps = loop.tick(view(), elapsed, deps.clock().instant());
    ticking = !loop.isIdle();
    if (ticking) {
      timers.startSingleTimer(new Tick(), ControlLoop.TICK);
    }
    execute(steps);
  }

  private void execute(List<LoopStep<Q>> steps) {
    for (LoopStep<Q> step : steps) {
      switch (step) {
        case LoopStep.Request<Q>(Q request) ->
            requestThreads.put(
                request, Thread.ofVirtual().name(loop.name()).start(() -> runRequest(request)));
        case LoopStep.Cancel<Q>(Q request) -> {
          Thread thread = requestThreads.remove(request);
          if (thread != null) {
            thread.interrupt();
          }
        }
        case LoopStep.ServiceChange<Q> change -> send(change);
        case LoopStep.Report<Q>(AutomationProblem problem) -> report(problem);
      }
    }
    List<AutomationProblem> problems = loop.problems();
    if (!problems.equals(publishedProblems)) {
      publishedProblems = problems;
      deps.problemListener().accept(problems);
    }
  }

  /** Runs on the request's own thread. */
  private void runRequest(Q request) {
    try {
      A response = externalCall.call(request);
      completeRequest(request, () -> loop.onResponse(view(), request, response));
    } catch (IOException e) {
      completeRequest(
          request, () -> loop.onFailure(view(), request, String.valueOf(e.getMessage())));
    } catch (InterruptedException cancelled) {
      LOG.debug("{} has abandoned {}", loop.name(), request);
    } catch (RuntimeException e) {
      // An unexpected response for one service must not restart the loop for all services.
      LOG.error("{} failed at {}", loop.name(), request, e);
      completeRequest(
          request, () -> loop.onFailure(view(), request, "internal error; see the daemon's log"));
    }
  }

  private void completeRequest(Q request, Supplier<List<LoopStep<Q>>> steps) {
    onActor(
        () -> {
          requestThreads.remove(request);
          execute(steps.get());
        });
  }

  private void send(LoopStep.ServiceChange<Q> change) {
    var _ =
        deps.commands()
            .service(change.id(), change.command(), meta(deps.ids().next(), change.reason()))
            .exceptionally(failure -> new CommandResult.Unavailable(failure.toString()))
            .thenAccept(result -> onActor(() -> execute(loop.onExecuted(view(), change, result))));
  }

  private void report(AutomationProblem problem) { // logs it as a refused command
    LOG.warn("{} of service {}: {}", loop.name(), problem.serviceName(), problem.text());
    String id = deps.ids().next();
    var _ =
        deps.commands()
            .recordRefusal(
                id,
                new CommandRefused(
                    EntityKind.SERVICE.toString(), problem.serviceName(), problem.text()),
                meta(id, "the service's labels"));
  }

  private void onActor(Runnable action) {
    self.tell(new Callback(this, action));
  }

  private SwarmView view() {
    return deps.view().current();
  }

  private Meta meta(String id, String reason) {
    return new Meta(
        deps.clock().instant(), Principal.system(loop.name()), Cause.command(id, reason));
  }
}
