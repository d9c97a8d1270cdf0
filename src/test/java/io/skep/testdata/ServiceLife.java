package io.skep.testdata;

import io.skep.entity.service.Automatic.Kind;
import io.skep.entity.service.Service;
import io.skep.entity.service.ServiceCommand;
import io.skep.entity.service.ServiceCommand.ChangeAutomatically;
import io.skep.entity.service.ServiceDecider;
import io.skep.entity.service.ServiceEvent;
import io.skep.entity.service.ServiceEvent.ServiceUpdated;
import io.skep.model.Cause;
import io.skep.model.Decision;
import io.skep.model.Meta;
import io.skep.model.Principal;
import io.skep.model.Recorded;
import io.skep.model.Sealed;
import io.skep.model.spec.Replicated;
import io.skep.model.spec.ServiceMode;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.UpdateStatus;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Gives a service a history of runs, scalings and changes by users, through its real decider. */
public final class ServiceLife {
  private static final Principal USER = Principal.user("root", 0);

  private final ServiceDecider decider;
  private final InstantSource clock;
  private final Consumer<Recorded<?>> log;
  private @Nullable Service state;

  /**
   * Creates it for a service.
   *
   * @param state null if it is not created yet
   * @param log gets its events
   */
  public ServiceLife(
      String id, @Nullable Service state, InstantSource clock, Consumer<Recorded<?>> log) {
    this.decider = new ServiceDecider(id);
    this.state = state;
    this.clock = clock;
    this.log = log;
  }

  /** Returns the state after all events so far. */
  public Service state() {
    return Objects.requireNonNull(state);
  }

  /** Creates the service. */
  public ServiceLife create(ServiceSpec spec) {
    return tell(new ServiceCommand.CreateService(spec), USER);
  }

  /** A user changes the image. */
  public ServiceLife update() {
    long revision = state().revision();
    ServiceSpec next = state().spec().withImage("app:" + (revision + 1));
    return tell(new ServiceCommand.UpdateService(next, revision, state().registryAuth()), USER);
  }

  /** A user returns to the previous spec. */
  public ServiceLife rollBack() {
    UpdateStatus status = new UpdateStatus("rollback_started", null, null, null);
    return tell(new ServiceCommand.RollBackService(state().revision(), status), USER);
  }

  /** A rollout ends. */
  public ServiceLife complete() {
    UpdateStatus status = new UpdateStatus("completed", clock.instant(), null, null);
    return tell(new ServiceCommand.SetUpdateStatus(state().revision(), status), USER);
  }

  /** A deploy brings nothing but new credentials, which makes no revision. */
  public ServiceLife note() {
    Sealed auth = new Sealed("auth" + state().revision());
    return write(
        new ServiceUpdated(state().spec(), auth, null, null, null, ServiceUpdated.Minor.NOTE),
        USER);
  }

  /** Removes the service. */
  public ServiceLife remove() {
    return tell(new ServiceCommand.RemoveService(), USER);
  }

  /** Automation runs or scales the service. */
  public ServiceLife automatically(Kind kind, long times) {
    for (long done = 0; done < times; done++) {
      Instant due = kind == Kind.RUN ? clock.instant() : null;
      tell(
          new ChangeAutomatically(kind, after(kind), state().revision(), 1, "test", due), by(kind));
    }
    return this;
  }

  /** The same with the plain updates that are written before format 3. */
  public ServiceLife unmarked(Kind kind, long times) {
    for (long done = 0; done < times; done++) {
      write(new ServiceUpdated(after(kind), state().registryAuth(), null), by(kind));
    }
    return this;
  }

  /** Does one of these things, or a short series of them. */
  public ServiceLife any(RandomGenerator random) {
    Kind kind = random.nextBoolean() ? Kind.RUN : Kind.SCALING;
    return switch (random.nextInt(8)) {
      case 0 -> update();
      case 1 -> state().previousSpec() == null ? update() : rollBack();
      case 2 -> complete();
      case 3 -> note();
      case 4 -> unmarked(kind, random.nextInt(1, 4));
      default -> automatically(kind, random.nextInt(1, 12));
    };
  }

  private ServiceSpec after(Kind kind) {
    Replicated replicas = new Replicated(state().spec().replicas().orElse(0L) % 4 + 1);
    return kind == Kind.SCALING
        ? state().spec().withMode(new ServiceMode(replicas, null, null, null))
        : state().spec();
  }

  private static Principal by(Kind kind) {
    return Principal.system(kind == Kind.RUN ? "cron" : "autoscaler");
  }

  private ServiceLife tell(ServiceCommand command, Principal by) {
    switch (decider.decide(state, command)) {
      case Decision.Accepted<ServiceEvent> accepted ->
          accepted.events().forEach(event -> write(event, by));
      case Decision.Refused<ServiceEvent> refused ->
          throw new IllegalStateException(command + ": " + refused.rejection());
    }
    return this;
  }

  private ServiceLife write(ServiceEvent event, Principal by) {
    Meta meta = new Meta(clock.instant(), by, Cause.command("life", "test"));
    state = decider.apply(state, event, meta);
    log.accept(new Recorded<>(meta, event));
    return this;
  }
}
