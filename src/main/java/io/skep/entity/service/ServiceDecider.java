package io.skep.entity.service;

import io.skep.entity.Decider;
import io.skep.entity.service.ServiceCommand.ChangeAutomatically;
import io.skep.entity.service.ServiceCommand.CreateService;
import io.skep.entity.service.ServiceCommand.InOldFormat;
import io.skep.entity.service.ServiceCommand.PromoteCanaries;
import io.skep.entity.service.ServiceCommand.RemoveService;
import io.skep.entity.service.ServiceCommand.RollBackFailedUpdate;
import io.skep.entity.service.ServiceCommand.RollBackService;
import io.skep.entity.service.ServiceCommand.RollBackToRevision;
import io.skep.entity.service.ServiceCommand.SetUpdateStatus;
import io.skep.entity.service.ServiceCommand.UpdateService;
import io.skep.entity.service.ServiceCommand.WithAddresses;
import io.skep.entity.service.ServiceEvent.CanariesPromoted;
import io.skep.entity.service.ServiceEvent.ServiceCreated;
import io.skep.entity.service.ServiceEvent.ServiceRemoved;
import io.skep.entity.service.ServiceEvent.ServiceRolledBack;
import io.skep.entity.service.ServiceEvent.ServiceUpdated;
import io.skep.entity.service.ServiceEvent.ServiceUpdated.Minor;
import io.skep.entity.service.ServiceEvent.UpdateStatusChanged;
import io.skep.entity.service.ServiceRejection.AlreadyAtRevision;
import io.skep.entity.service.ServiceRejection.ModeChangeUnsupported;
import io.skep.entity.service.ServiceRejection.NameTaken;
import io.skep.entity.service.ServiceRejection.NoPreviousSpec;
import io.skep.entity.service.ServiceRejection.NoSuchRevision;
import io.skep.entity.service.ServiceRejection.NotPromotable;
import io.skep.entity.service.ServiceRejection.RenameUnsupported;
import io.skep.model.Decision;
import io.skep.model.EntityKind;
import io.skep.model.Meta;
import io.skep.model.ObjectRejection.NotFound;
import io.skep.model.ObjectRejection.OutOfSequence;
import io.skep.model.address.ServiceAddresses;
import io.skep.model.spec.Autoscaling;
import io.skep.model.spec.Replicated;
import io.skep.model.spec.ServiceMode;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.StoppedLabel;
import io.skep.model.spec.UpdateState;
import io.skep.model.spec.UpdateStatus;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which events a command to a service causes, and applies events to the service's state.
 * Refuses an update if the spec changed since the client read it. Canaries are trial tasks of an
 * update, which continues when they are promoted.
 *
 * <p>In events, {@code rest} is the update status of a service that must not run, {@code declared}
 * the replicas that a user gave an autoscaled service, {@code automatic} marks an update by
 * automation such as autoscaling, and {@code minor} a user's update that only scales, stops, starts
 * or reruns the service, or ({@code NOTE}) only records credentials or declared replicas. Only
 * other updates "change the application", and make the old spec the rollback target.
 */
public record ServiceDecider(String id) implements Decider<ServiceCommand, ServiceEvent, Service> {
  @Override
  public Decision<ServiceEvent> decide(@Nullable Service state, ServiceCommand command) {
    if (command instanceof WithAddresses(ServiceCommand inner, ServiceAddresses addresses)) {
      return mapEvents(decide(state, inner), event -> Stream.of(withAddresses(event, addresses)));
    }
    if (command instanceof InOldFormat(ServiceCommand inner)) {
      return mapEvents(decide(state, inner), event -> toLegacyEvents(state, event));
    }
    if (command instanceof CreateService create) {
      return create(state, create);
    }
    if (state == null || state.removed()) {
      return command instanceof RemoveService && state != null
          ? Decision.noChange()
          : Decision.refuse(new NotFound(EntityKind.SERVICE, id));
    }
    return switch (command) {
      case WithAddresses withAddresses -> decide(state, withAddresses.command());
      case InOldFormat oldFormat -> decide(state, oldFormat.command());
      case CreateService create -> create(state, create);
      case ChangeAutomatically change -> changeAutomatically(state, change);
      case UpdateService update -> update(state, update);
      case RollBackService rollBack -> rollBack(state, rollBack);
      case RollBackToRevision toRevision -> rollBackToRevision(state, toRevision);
      case RollBackFailedUpdate afterFailure -> rollBackFailedUpdate(state, afterFailure);
      case PromoteCanaries promote -> promote(state, promote);
      case SetUpdateStatus set -> setStatus(state, set);
      case RemoveService remove -> Decision.accept(new ServiceRemoved());
    };
  }

  private static Decision<ServiceEvent> mapEvents(
      Decision<ServiceEvent> decision, Function<ServiceEvent, Stream<ServiceEvent>> mapper) {
    return decision instanceof Decision.Accepted<ServiceEvent>(var events)
        ? new Decision.Accepted<>(events.stream().flatMap(mapper).toList())
        : decision;
  }

  private static Stream<ServiceEvent> toLegacyEvents(@Nullable Service state, ServiceEvent event) {
    return state != null && event instanceof ServiceUpdated updated
        ? ServiceUpdates.toLegacyEvent(state, updated).stream().map(ServiceEvent.class::cast)
        : Stream.of(event);
  }

  private static ServiceEvent withAddresses(ServiceEvent event, ServiceAddresses addresses) {
    return switch (event) {
      case ServiceCreated it ->
          new ServiceCreated(it.spec(), it.registryAuth(), addresses, it.declared(), it.rest());
      case ServiceUpdated it ->
          new ServiceUpdated(
              it.spec(),
              it.registryAuth(),
              addresses,
              it.automatic(),
              it.declared(),
              it.minor(),
              it.canaries(),
              it.rest());
      case ServiceRolledBack it ->
          new ServiceRolledBack(
              it.spec(),
              it.previousSpec(),
              it.status(),
              it.registryAuth(),
              it.previousRegistryAuth(),
              it.toRevision(),
              addresses);
      case CanariesPromoted it -> it;
      case UpdateStatusChanged it -> it;
      case ServiceRemoved it -> it;
    };
  }

  private static Decision<ServiceEvent> create(@Nullable Service state, CreateService command) {
    ServiceSpec spec = AutomatedSpecs.clampToAutoscaling(command.spec());
    if (state == null) {
      Replicated declared =
          Autoscaling.isRequested(spec)
              ? new Replicated(AutomatedSpecs.explicitReplicas(command.spec()))
              : null;
      return Decision.accept(
          new ServiceCreated(spec, command.registryAuth(), null, declared, command.idleStatus()));
    }
    return !state.removed() && state.revision() == 1 && state.spec().equals(spec)
        ? Decision.noChange()
        : Decision.refuse(new NameTaken(state.name()));
  }

  private static Decision<ServiceEvent> update(Service state, UpdateService command) {
    if (!Objects.equals(state.spec().name(), command.spec().name())) {
      return Decision.refuse(new RenameUnsupported());
    }
    if (!ServiceMode.nameOf(state.spec().mode())
        .equals(ServiceMode.nameOf(command.spec().mode()))) {
      return Decision.refuse(new ModeChangeUnsupported());
    }
    if (!state.acceptsRevision(command.expectedRevision())) {
      return Decision.refuse(new OutOfSequence());
    }
    return ServiceUpdates.of(state, command)
        .map(Decision::<ServiceEvent>accept)
        .orElseGet(Decision::noChange);
  }

  private static Decision<ServiceEvent> changeAutomatically(
      Service state, ChangeAutomatically command) {
    return command.expectedRevision() == state.revision()
        ? Decision.accept(ServiceUpdates.of(state, command))
        : Decision.refuse(new OutOfSequence());
  }

  private Decision<ServiceEvent> rollBack(Service state, RollBackService command) {
    ServiceSpec previous = state.previousSpec();
    if (previous == null) {
      return Decision.refuse(new NoPreviousSpec(id));
    }
    return state.acceptsRevision(command.expectedRevision())
        ? Decision.accept(
            new ServiceRolledBack(
                AutomatedSpecs.forRollback(state, previous),
                state.spec(),
                command.status(),
                command.keepsRegistryAuth() ? state.registryAuth() : state.previousRegistryAuth(),
                state.registryAuth()))
        : Decision.refuse(new OutOfSequence());
  }

  private Decision<ServiceEvent> rollBackToRevision(Service state, RollBackToRevision command) {
    if (command.revision() < 1 || command.revision() > state.revision()) {
      return Decision.refuse(new NoSuchRevision(id, command.revision(), state.revision()));
    }
    if (!state.acceptsRevision(command.expectedRevision())) {
      return Decision.refuse(new OutOfSequence());
    }
    return command.revision() == state.revision()
        ? Decision.refuse(new AlreadyAtRevision(id, command.revision()))
        : Decision.accept(
            new ServiceRolledBack(
                AutomatedSpecs.forRollback(state, command.spec()),
                state.spec(),
                command.status(),
                command.registryAuth(),
                state.registryAuth(),
                command.revision()));
  }

  private static Decision<ServiceEvent> rollBackFailedUpdate(
      Service state, RollBackFailedUpdate command) {
    ServiceSpec spec = AutomatedSpecs.rollbackTarget(state);
    if (spec == null || command.revision() != state.revision()) {
      return Decision.noChange();
    }
    return Decision.accept(
        // A failed rebalance (re-spreading of tasks) reverts only itself; previousSpec stays.
        state.automation().rebalanced()
            ? new ServiceRolledBack(
                spec,
                state.previousSpec(),
                command.status(),
                state.registryAuth(),
                state.previousRegistryAuth())
            : new ServiceRolledBack(
                spec,
                null,
                command.status(),
                command.keepsRegistryAuth() ? state.registryAuth() : state.previousRegistryAuth(),
                null));
  }

  private static Decision<ServiceEvent> promote(Service state, PromoteCanaries command) {
    CanaryPhase phase = state.canaries();
    if (phase == null || state.hasPausedUpdate()) {
      UpdateStatus status = state.updateStatus();
      String statusSuffix = status == null ? "" : " (" + status.displayMessage() + ")";
      return Decision.refuse(new NotPromotable(state.name(), "it has no canaries" + statusSuffix));
    }
    if (command.revision() < phase.since() || command.revision() > state.revision()) {
      return Decision.refuse(
          new NotPromotable(
              state.name(),
              "its canaries are of revision " + phase.since() + ", not " + command.revision()));
    }
    return state.awaitsPromotion()
        ? Decision.accept(new CanariesPromoted(phase.updatingStatus(command.message())))
        : Decision.noChange();
  }

  private static Decision<ServiceEvent> setStatus(Service state, SetUpdateStatus command) {
    // A promotion creates no revision, so a late status about the waiting canaries must be dropped.
    boolean stale =
        state.canaries() != null
            && !state.awaitsPromotion()
            && UpdateState.UPDATING.is(command.status().state());
    return stale
            || command.revision() != state.revision()
            || command.status().equals(state.updateStatus())
        ? Decision.noChange()
        : Decision.accept(new UpdateStatusChanged(command.status()));
  }

  @Override
  public Service apply(@Nullable Service state, ServiceEvent event, Meta meta) {
    return state == null ? applyCreated(event, meta) : applyChange(state, event, meta);
  }

  private Service applyCreated(ServiceEvent event, Meta meta) {
    if (!(event instanceof ServiceCreated created)) {
      throw new IllegalStateException("service " + id + ": starts with " + event);
    }
    return new Service(
        created.spec(),
        null,
        1,
        created.rest(),
        meta.time(),
        meta.time(),
        false,
        created.registryAuth(),
        null,
        AutomationState.of(created, meta));
  }

  private static Service applyChange(Service before, ServiceEvent event, Meta meta) {
    return switch (event) {
      case ServiceCreated again -> before;
      case ServiceUpdated updated ->
          updated.minor() == Minor.NOTE
              ? applyMetadataUpdate(before, updated)
              : applyUpdated(before, updated, meta);
      case ServiceRolledBack rolledBack -> applyRolledBack(before, rolledBack, meta);
      case CanariesPromoted promoted ->
          before
              .unpromotedCanaries()
              .map(
                  phase ->
                      withSameRevision(
                          before,
                          phase.updatingStatus(String.valueOf(promoted.status().message())),
                          phase.promoted(meta.time()),
                          meta,
                          false))
              .orElse(before);
      case UpdateStatusChanged changed ->
          withSameRevision(before, changed.status(), before.canaries(), meta, false);
      case ServiceRemoved removed ->
          withSameRevision(before, before.updateStatus(), null, meta, true);
    };
  }

  private static Service applyUpdated(Service before, ServiceUpdated event, Meta meta) {
    Automatic automatic = event.automatic();
    boolean hadWaitingCanaries = before.awaitsPromotion();
    boolean replacesPreviousSpec = event.changesApplication() && !hadWaitingCanaries;
    ServiceSpec retainedPreviousSpec =
        hadWaitingCanaries ? CanaryPhase.stableSpecAfter(before, event) : before.previousSpec();
    long revision = automatic == null ? before.revision() + 1 : automatic.revision();
    CanaryPhase canaries = CanaryPhase.after(before, event.canaries(), revision, meta.time());
    return new Service(
        event.spec(),
        replacesPreviousSpec ? StoppedLabel.removeFrom(before.spec()) : retainedPreviousSpec,
        revision,
        canaries == null ? event.rest() : canaries.updatingStatus("waiting for canaries"),
        before.createdAt(),
        meta.time(),
        false,
        event.registryAuth(),
        replacesPreviousSpec ? before.registryAuth() : before.previousRegistryAuth(),
        before
            .automation()
            .after(before.spec(), event, meta)
            .recordStart(before.spec(), event.spec(), revision),
        canaries);
  }

  private static Service applyMetadataUpdate(Service before, ServiceUpdated event) {
    return new Service(
        before.spec(),
        before.previousSpec(),
        before.revision(),
        before.updateStatus(),
        before.createdAt(),
        before.updatedAt(),
        false,
        event.registryAuth(),
        before.previousRegistryAuth(),
        before.automation().withDeclared(event.declared()),
        before.canaries());
  }

  private static Service applyRolledBack(Service before, ServiceRolledBack event, Meta meta) {
    return new Service(
        event.spec(),
        event.previousSpec() == null ? null : StoppedLabel.removeFrom(event.previousSpec()),
        before.revision() + 1,
        event.status(),
        before.createdAt(),
        meta.time(),
        false,
        event.registryAuth(),
        event.previousRegistryAuth(),
        before
            .automation()
            .after(before.spec(), event, meta)
            .recordStart(before.spec(), event.spec(), before.revision() + 1));
  }

  private static Service withSameRevision(
      Service before,
      @Nullable UpdateStatus status,
      @Nullable CanaryPhase canaries,
      Meta meta,
      boolean removed) {
    return new Service(
        before.spec(),
        before.previousSpec(),
        before.revision(),
        status,
        before.createdAt(),
        meta.time(),
        removed,
        before.registryAuth(),
        before.previousRegistryAuth(),
        before.automation(),
        canaries);
  }
}
