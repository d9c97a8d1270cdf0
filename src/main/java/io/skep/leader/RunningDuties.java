package io.skep.leader;

import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.BehaviorInterceptor;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.PreRestart;
import org.apache.pekko.actor.typed.Signal;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.TypedActorContext;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * The running control loops (duties) of the leader for one term. Each is a child actor that is
 * restarted on its own when it fails or stops.
 */
public final class RunningDuties implements AutoCloseable {
  private static final SupervisorStrategy RESTART =
      SupervisorStrategy.restartWithBackoff(Duration.ofMillis(200), Duration.ofSeconds(10), 0.2);

  private final List<DutyReport> reports;
  private final List<Duty.Connection> connections;

  private RunningDuties(List<DutyReport> reports, List<Duty.Connection> connections) {
    this.reports = List.copyOf(reports);
    this.connections = List.copyOf(connections);
  }

  /** Starts the duties in order. They stop with their parent, which must call {@link #close}. */
  public static RunningDuties start(
      ActorContext<?> parent, List<Duty<?>> duties, InstantSource clock) {
    List<DutyReport> reports = new ArrayList<>();
    List<Duty.Connection> connections = new ArrayList<>();
    for (Duty<?> duty : duties) {
      DutyReport report = new DutyReport(duty.name(), clock);
      reports.add(report);
      connections.add(start(parent, duty, report));
    }
    return new RunningDuties(reports, connections);
  }

  private static <M> Duty.Connection start(
      ActorContext<?> parent, Duty<M> duty, DutyReport report) {
    Behavior<M> intercepted =
        Behaviors.intercept(
            () -> new FailureInterceptor<M>(report),
            Behaviors.setup(_ -> duty.behavior().apply(report)));
    return duty.connection()
        .apply(parent.spawn(Behaviors.supervise(intercepted).onFailure(RESTART), duty.name()));
  }

  /** Connects the duties to other components. Called once the leader accepts commands. */
  public void open() {
    connections.forEach(each -> each.open().run());
  }

  /** Returns the health of each duty. May be called from any thread. */
  public List<DutyStatus> status() {
    return reports.stream().map(DutyReport::status).toList();
  }

  @Override
  public void close() {
    connections.reversed().forEach(each -> each.close().run());
  }

  /** Records failures before the supervisor sees them, and treats a stop as a failure. */
  private static final class FailureInterceptor<M> extends BehaviorInterceptor<M, M> {
    private final DutyReport report;

    @SuppressWarnings("unchecked") // intercepts every message, including those of timers
    FailureInterceptor(DutyReport report) {
      super((Class<M>) Object.class);
      this.report = report;
    }

    @Override
    public Behavior<M> aroundStart(TypedActorContext<M> context, PreStartTarget<M> target) {
      return runAndReport(() -> target.start(context));
    }

    @Override
    public Behavior<M> aroundReceive(
        TypedActorContext<M> context, M message, ReceiveTarget<M> target) {
      return runAndReport(() -> target.apply(context, message));
    }

    @Override
    public Behavior<M> aroundSignal(
        TypedActorContext<M> context, Signal signal, SignalTarget<M> target) {
      return signal instanceof PostStop || signal instanceof PreRestart
          ? target.apply(context, signal)
          : runAndReport(() -> target.apply(context, signal));
    }

    private Behavior<M> runAndReport(Supplier<Behavior<M>> step) {
      try {
        Behavior<M> next = step.get();
        if (!Behavior.isAlive(next)) {
          throw new IllegalStateException("it has stopped before the end of the term");
        }
        return next;
      } catch (Throwable failure) {
        report.recordFailure(failure);
        throw failure;
      }
    }
  }
}
