package io.skep.audit.undo;

import io.skep.entity.config.ConfigEvent;
import io.skep.entity.deployment.DeploymentCause;
import io.skep.entity.network.NetworkEvent;
import io.skep.entity.secret.SecretEvent;
import io.skep.entity.service.ServiceEvent;
import io.skep.model.EntityKind;
import io.skep.model.Meta;
import io.skep.model.stack.StackSpec;
import io.skep.state.LoggedEvent;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Function;

/** A user's request that changed an object of a stack, with the log index of its event. */
public record StackRequest(
    String id,
    String principal,
    Instant time,
    long index,
    String stack,
    EntityKind kind,
    String name,
    boolean removes) {
  /**
   * Returns an event's request; empty if {@code docker stack} does not cause such events. {@code
   * lastSpec} returns the spec of the object that an event has removed.
   */
  public static Optional<StackRequest> of(
      LoggedEvent event, Function<LoggedEvent, Optional<Record>> lastSpec) {
    Meta meta = event.recorded().meta();
    Object body = event.recorded().event();
    Optional<String> id = meta.cause().requestId();
    // Ignores events that no client requested, those of skep deploy, and service rollbacks.
    if (id.isEmpty()
        || meta.principal().kind().equals("system")
        || DeploymentCause.of(meta.cause()).isPresent()
        || body instanceof ServiceEvent.ServiceRolledBack) {
      return Optional.empty();
    }
    boolean removes =
        body instanceof ServiceEvent.ServiceRemoved
            || body instanceof NetworkEvent.NetworkRemoved
            || body instanceof SecretEvent.SecretRemoved
            || body instanceof ConfigEvent.ConfigRemoved;
    return (removes ? lastSpec.apply(event) : specIn(event))
        .flatMap(
            spec ->
                Optional.ofNullable(SpecLookup.labels(spec).get(StackSpec.NAMESPACE))
                    .map(
                        stack ->
                            new StackRequest(
                                id.get(),
                                meta.principal().toString(),
                                meta.time(),
                                event.index(),
                                stack,
                                event.kind(),
                                SpecLookup.name(spec).orElse(event.id()),
                                removes)));
  }

  /** Returns the spec that an event gives to a service, network, secret or config. */
  public static Optional<Record> specIn(LoggedEvent event) {
    return Optional.ofNullable(
        switch (event.recorded().event()) {
          case ServiceEvent.ServiceCreated it -> it.spec();
          case ServiceEvent.ServiceUpdated it -> it.spec();
          case ServiceEvent.ServiceRolledBack it -> it.spec();
          case NetworkEvent.NetworkCreated it -> it.spec();
          case SecretEvent.SecretCreated it -> it.spec();
          case SecretEvent.SecretUpdated it -> it.spec();
          case ConfigEvent.ConfigCreated it -> it.spec();
          case ConfigEvent.ConfigUpdated it -> it.spec();
          default -> null;
        });
  }

  /** Whether one {@code docker stack} command can send {@code later} after this request. */
  boolean mayPrecede(StackRequest later) {
    return sendOrder(kind, removes) <= sendOrder(later.kind, later.removes)
        && !(kind == later.kind && name.equals(later.name));
  }

  /**
   * Returns a request's rank in the order of Docker's client. {@code deploy} prunes services, and
   * then sends networks, secrets and configs, and services. {@code rm} removes services, secrets
   * and configs, and networks.
   */
  static int sendOrder(EntityKind kind, boolean removes) {
    if (kind == EntityKind.SERVICE) {
      return removes ? 0 : 3;
    }
    if (kind == EntityKind.NETWORK) {
      return removes ? 5 : 1;
    }
    return removes ? 4 : 2;
  }
}
