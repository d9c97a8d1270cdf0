package io.skep.api.service;

import io.skep.access.Action;
import io.skep.access.ReferenceResolver;
import io.skep.access.RequiredActions;
import io.skep.api.gate.ActiveSwarm;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.json.DockerMapper;
import io.skep.api.resource.ErrorResponses;
import io.skep.api.resource.ObjectLookup.Found;
import io.skep.audit.history.Revision;
import io.skep.command.admission.ServiceRules;
import io.skep.entity.service.AutomatedSpecs;
import io.skep.entity.service.Service;
import io.skep.entity.service.ServiceCommand;
import io.skep.entity.service.ServiceCommand.CreateService;
import io.skep.entity.service.ServiceCommand.RollBackService;
import io.skep.entity.service.ServiceCommand.RollBackToRevision;
import io.skep.entity.service.ServiceCommand.UpdateService;
import io.skep.entity.service.ServiceCommand.UpdateService.Source;
import io.skep.entity.service.ServiceDecider;
import io.skep.entity.service.ServiceEvent;
import io.skep.entity.service.ServiceEvent.ServiceUpdated;
import io.skep.model.Decision.Accepted;
import io.skep.model.Sealed;
import io.skep.model.ServiceId;
import io.skep.model.spec.AnonymousVolumes;
import io.skep.model.spec.Replicated;
import io.skep.model.spec.ServiceMode;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.StoppedLabel;
import io.skep.model.spec.UpdateState;
import io.skep.model.spec.UpdateStatus;
import io.skep.model.spec.validation.ServiceSpecs;
import io.skep.model.spec.validation.StrictFields;
import io.skep.state.LocalData;
import io.skep.state.RollbackCredentials;
import io.skep.state.SwarmView;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The command that a create, update or rollback request translates to. Access control and the
 * handler both derive it here, so the command that runs is the one that was authorized and
 * approved. Validation is left to {@link ServiceChanges}, because only authorized clients may see
 * its errors. "Auth" means registry credentials, which are stored encrypted ({@link Sealed}).
 *
 * @param old the service before the request; null for a new service
 * @param requestedSpec the spec that permissions and approvals apply to. It has no replica count if
 *     the autoscaler sets that, so that a scaling does not invalidate an approval.
 * @param authOwners the specs whose stored credentials may be reused for the new spec
 * @param fallbackAuths credentials to try if the registry refuses those in the command
 */
public record ServiceWrite(
    ServiceId id,
    @Nullable Service old,
    ServiceCommand command,
    ServiceSpec requestedSpec,
    List<ServiceSpec> authOwners,
    List<Sealed> fallbackAuths) {
  /** Parses the body; throws {@link ApiException} 400 if it is not a service spec. */
  public static ServiceSpec parseSpec(ApiRequest request) {
    return DockerMapper.serviceSpec(request.json(), request.version());
  }

  /** Translates a create request; {@code name} is used if the spec has no name. */
  public static ServiceWrite ofCreate(
      ApiRequest request, ActiveSwarm swarm, SwarmView view, ServiceSpec sent, String name) {
    ServiceSpec stored = toStoredSpec(view, sent, name);
    Sealed auth = sentAuth(request).map(swarm.secretBox()::seal).orElse(null);
    var create = new CreateService(ServiceSpecs.forCommand(sent, stored), auth);
    return new ServiceWrite(
        new ServiceId(swarm.ids().next()), null, create, stored, List.of(), List.of());
  }

  /** Translates an update request. With {@code rollback=previous}, the sent spec is ignored. */
  public static ServiceWrite ofUpdate(
      ApiRequest request,
      ActiveSwarm swarm,
      SwarmView view,
      Found<ServiceId, Service> found,
      ServiceSpec sent) {
    Service old = found.value();
    long seenRevision = ServiceVersions.baseRevision(request, found.entry());
    if (isRollback(request)) {
      boolean keepsAuth = RollbackCredentials.keepsRegistryAuth(view, found.id());
      return rollback(
          found,
          new RollBackService(seenRevision, manualRollback(request), keepsAuth),
          Objects.requireNonNullElse(old.previousSpec(), old.spec()),
          null);
    }
    ServiceSpec stored = toStoredSpec(view, sent, old);
    var update =
        new UpdateService(
            ServiceSpecs.forCommand(sent, stored),
            seenRevision,
            registryAuth(request, swarm, old),
            specSource(sent));
    boolean keepsReplicas =
        AutomatedSpecs.staysAutoscaled(old, stored)
            && AutomatedSpecs.requestedReplicas(old, update) == null;
    ServiceSpec requestedSpec = keepsReplicas ? withoutReplicas(stored) : stored;
    List<Sealed> fallbacks =
        RollbackCredentials.isUnchanged(old, update.registryAuth(), stored.image())
            ? List.of()
            : RollbackCredentials.credentialsFor(old, stored.image());
    return new ServiceWrite(
        found.id(), old, update, requestedSpec, authOwners(request, old), fallbacks);
  }

  public static ServiceWrite ofRollback(
      ApiRequest request, SwarmView view, Found<ServiceId, Service> found, Revision revision) {
    boolean keepsAuth = RollbackCredentials.keepsRegistryAuth(view, found.id(), revision.spec());
    ServiceSpec spec = StoppedLabel.removeFrom(revision.spec());
    var revert =
        new RollBackToRevision(
            spec,
            revision.number(),
            ServiceVersions.baseRevision(request, found.entry()),
            manualRollback(request),
            keepsAuth ? found.value().registryAuth() : revision.registryAuth());
    return rollback(found, revert, spec, revision.registryAuth());
  }

  /** Returns the registry credentials that the command gives an existing service. */
  @Nullable Sealed commandAuth() {
    if (command instanceof RollBackService rollback && old != null) {
      return rollback.keepsRegistryAuth() ? old.registryAuth() : old.previousRegistryAuth();
    }
    if (command instanceof RollBackToRevision revert) {
      return revert.registryAuth();
    }
    return command instanceof UpdateService update ? update.registryAuth() : null;
  }

  /** Returns a copy whose command uses these credentials, one of {@link #fallbackAuths}. */
  ServiceWrite withAuth(@Nullable Sealed auth) {
    ServiceCommand changed = command;
    if (command instanceof RollBackService it && old != null) {
      boolean keeps = Objects.equals(auth, old.registryAuth());
      changed = new RollBackService(it.expectedRevision(), it.status(), keeps);
    } else if (command instanceof RollBackToRevision it) {
      changed =
          new RollBackToRevision(
              it.spec(), it.revision(), it.expectedRevision(), it.status(), auth);
    } else if (command instanceof UpdateService it) {
      changed =
          new UpdateService(it.spec(), it.expectedRevision(), auth, it.source(), it.idleStatus());
    }
    return new ServiceWrite(id, old, changed, requestedSpec, authOwners, List.of());
  }

  /** Returns the spec that takes effect, with the replicas and image that automation sets. */
  public ServiceSpec effectiveSpec(SwarmView view) {
    return Objects.requireNonNullElse(ServiceRules.specAfter(view, id, command), requestedSpec);
  }

  /** Returns the permissions required in addition to {@code create} or {@code update}. */
  public List<Action> requiredActions(ReferenceResolver references) {
    return Stream.concat(
            RequiredActions.toKeepCredentials(authOwners, requestedSpec).stream(),
            RequiredActions.toDeploy(old == null ? null : old.spec(), requestedSpec, references)
                .stream())
        .toList();
  }

  /** Whether the command has no effect. Even an equal spec reruns a job or resumes an update. */
  public boolean changesNothing() {
    if (old == null
        || !(command instanceof UpdateService update)
        || !Objects.equals(update.registryAuth(), old.registryAuth())) {
      return false;
    }
    boolean runsAgain = old.hasPausedUpdate() || old.spec().runsToCompletion();
    return new ServiceDecider(id.value()).decide(old, update)
            instanceof Accepted<ServiceEvent>(var events)
        && events.stream()
            .allMatch(
                event ->
                    !runsAgain
                        && event instanceof ServiceUpdated updated
                        // NOTE events store credentials or replicas
                        && updated.minor() != ServiceUpdated.Minor.NOTE
                        && updated.spec().equals(old.spec()));
  }

  public static boolean isRollback(ApiRequest request) {
    return request.query().text("rollback").equals("previous");
  }

  static Source specSource(ServiceSpec sent) {
    return ServiceSpecs.wasReadFromSwarm(sent) ? Source.EDITED : Source.WHOLE_SPEC;
  }

  /** Returns the spec in its stored form; throws {@link ApiException} if that is impossible. */
  static ServiceSpec toStoredSpec(SwarmView view, ServiceSpec sent, String name) {
    ErrorResponses.throwIfRejected(ServiceSpecs.validateSyntax(sent));
    return ServiceSpecs.normalize(ServiceNetworks.resolve(view, sent), name);
  }

  /**
   * Returns the stored form for an update. If the service's anonymous volumes contain files, a spec
   * written from scratch that does not mention them inherits the label that keeps them.
   */
  static ServiceSpec toStoredSpec(SwarmView view, ServiceSpec sent, Service old) {
    ServiceSpec spec = StrictFields.restoreDnsAndSeccomp(toStoredSpec(view, sent, ""), old.spec());
    return specSource(sent) == Source.WHOLE_SPEC
            && !new LocalData(view).retainedVolumes().nonEmptyVolumes(old.name()).isEmpty()
        ? AnonymousVolumes.carryOverLabel(spec, old.spec())
        : spec;
  }

  private static ServiceWrite rollback(
      Found<ServiceId, Service> found,
      ServiceCommand command,
      ServiceSpec targetSpec,
      @Nullable Sealed targetAuth) {
    Service old = found.value();
    ServiceSpec requestedSpec =
        AutomatedSpecs.staysAutoscaled(old, targetSpec)
            ? withoutReplicas(targetSpec)
            : AutomatedSpecs.forRollback(old, targetSpec);
    List<Sealed> fallbacks =
        Stream.concat(
                RollbackCredentials.credentialsFor(old, requestedSpec.image()).stream(),
                Stream.ofNullable(targetAuth))
            .toList();
    return new ServiceWrite(found.id(), old, command, requestedSpec, List.of(), fallbacks);
  }

  private static ServiceSpec withoutReplicas(ServiceSpec spec) {
    return spec.withMode(new ServiceMode(new Replicated(null), null, null, null));
  }

  private static UpdateStatus manualRollback(ApiRequest request) {
    return new UpdateStatus(
        UpdateState.ROLLBACK_STARTED, request.receivedAt(), null, "manually requested rollback");
  }

  static Optional<String> sentAuth(ApiRequest request) {
    return request.headers().value("X-Registry-Auth").filter(text -> !text.isEmpty());
  }

  /** Whether a request without registry credentials asks for those of the previous spec. */
  static boolean usesPreviousAuth(ApiRequest request) {
    return request.query().text("registryAuthFrom").equals("previous-spec");
  }

  private static @Nullable Sealed registryAuth(ApiRequest request, ActiveSwarm swarm, Service old) {
    String sent = sentAuth(request).orElse(null);
    Sealed currentAuth = old.registryAuth();
    if (sent == null) {
      return usesPreviousAuth(request) ? old.previousRegistryAuth() : currentAuth;
    }
    // Reuse the old ciphertext: encrypting again gives other bytes, which look like a change.
    return currentAuth != null && swarm.secretBox().decrypt(currentAuth).equals(sent)
        ? currentAuth
        : swarm.secretBox().seal(sent);
  }

  /**
   * Includes the current spec even if the previous credentials are requested, because {@link
   * ImageDigestResolver} looks up the image with the current ones.
   */
  private static List<ServiceSpec> authOwners(ApiRequest request, Service old) {
    if (sentAuth(request).isPresent()) {
      return List.of();
    }
    boolean fromPrevious = usesPreviousAuth(request) && old.previousRegistryAuth() != null;
    return Stream.concat(
            Stream.ofNullable(fromPrevious ? old.previousSpec() : null),
            Stream.ofNullable(old.registryAuth() == null ? null : old.spec()))
        .toList();
  }
}
