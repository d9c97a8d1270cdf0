package io.skep.api.access;

import io.skep.api.gate.ActiveSwarm;
import io.skep.api.http.ApiVersion;
import io.skep.api.http.IncomingRequest;
import io.skep.api.json.DockerMapper;
import io.skep.api.resource.ErrorResponses;
import io.skep.api.resource.ObjectLookup;
import io.skep.api.revision.RevisionRoutes;
import io.skep.api.service.ServiceChanges;
import io.skep.api.service.ServiceNetworks;
import io.skep.entity.service.AutomatedSpecs;
import io.skep.entity.service.Service;
import io.skep.entity.service.ServiceCommand.UpdateService;
import io.skep.entity.service.ServiceDecider;
import io.skep.entity.service.ServiceEvent;
import io.skep.entity.service.ServiceEvent.ServiceUpdated;
import io.skep.model.Decision.Accepted;
import io.skep.model.Sealed;
import io.skep.model.spec.Replicated;
import io.skep.model.spec.ServiceMode;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.validation.ServiceSpecs;
import io.skep.state.SwarmView;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a create, an update or a rollback would make of a service.
 *
 * @param old null for a new service
 * @param spec what the service would have
 * @param body the spec as it was sent, but with the ids of its networks; null for a rollback
 * @param credentialOwners the specs whose stored credentials may go with the new one
 * @param keepsReplicas whether it leaves the replicas to the autoscaler
 * @param changesNothing whether the service would run and be stored as it is
 */
record ServiceRequest(
    @Nullable ServiceSpec old,
    ServiceSpec spec,
    @Nullable ServiceSpec body,
    List<ServiceSpec> credentialOwners,
    boolean keepsReplicas,
    boolean changesNothing) {
  /** Reads a request as its handler does; the id is null for a new service. */
  static ServiceRequest read(
      IncomingRequest request,
      RouteRule rule,
      ActiveSwarm swarm,
      SwarmView view,
      @Nullable String id)
      throws IOException {
    Service old = id == null ? null : ObjectLookup.service(view, id).value();
    if (old != null && rule.operation().equals("rollback")) {
      ServiceSpec earlier =
          RevisionRoutes.revision(
                  swarm,
                  String.valueOf(id),
                  RevisionRoutes.number(request.query().text("revision")))
              .spec();
      return back(old, earlier);
    }
    if (old != null && request.query().text("rollback").equals("previous")) {
      return back(old, Objects.requireNonNullElse(old.previousSpec(), old.spec()));
    }
    ServiceSpec sent =
        DockerMapper.serviceSpec(
            request.json(), request.target().version().orElse(ApiVersion.MAXIMUM));
    ErrorResponses.require(ServiceSpecs.unreadable(sent));
    ServiceSpec body = ServiceNetworks.resolved(view, sent);
    ServiceSpec stored = ServiceSpecs.stored(body, "");
    if (old == null) {
      return new ServiceRequest(null, stored, body, List.of(), false, false);
    }
    var update =
        new UpdateService(
            ServiceSpecs.asked(sent, stored), old.revision(), null, ServiceChanges.source(sent));
    boolean keeps =
        AutomatedSpecs.staysAutoscaled(old, stored)
            && AutomatedSpecs.askedReplicas(old, update) == null;
    ServiceSpec spec = keeps ? AutomatedSpecs.restored(old, stored) : stored;
    return new ServiceRequest(
        old.spec(),
        spec,
        body,
        credentialOwners(request, old),
        keeps,
        keepsCredentials(request, swarm, old) && changesNothing(String.valueOf(id), old, update));
  }

  private static boolean keepsCredentials(IncomingRequest request, ActiveSwarm swarm, Service old) {
    String sent = request.head().headers().value("X-Registry-Auth").orElse("");
    Sealed kept = old.registryAuth();
    return sent.isEmpty()
        ? !request.query().text("registryAuthFrom").equals("previous-spec")
        : kept != null && swarm.secrets().open(kept).equals(sent);
  }

  /** The same spec still runs a job again, and resumes an update that was paused. */
  private static boolean changesNothing(String id, Service old, UpdateService update) {
    UpdateService same =
        new UpdateService(update.spec(), old.revision(), old.registryAuth(), update.source());
    ServiceMode mode = old.spec().mode();
    boolean acts =
        old.hasPaused()
            || (mode != null && (mode.replicatedJob() != null || mode.globalJob() != null));
    return new ServiceDecider(id).decide(old, same) instanceof Accepted<ServiceEvent>(var events)
        && events.stream()
            .allMatch(
                event ->
                    !acts
                        && event instanceof ServiceUpdated updated
                        && updated.minor() != ServiceUpdated.Minor.NOTE
                        && updated.spec().equals(old.spec()));
  }

  private static ServiceRequest back(Service old, ServiceSpec earlier) {
    return new ServiceRequest(
        old.spec(),
        AutomatedSpecs.restored(old, earlier),
        null,
        List.of(),
        AutomatedSpecs.staysAutoscaled(old, earlier),
        false);
  }

  /** Returns what an approval is for, which a scaling in between does not change. */
  ServiceSpec asked() {
    return keepsReplicas
        ? spec.withMode(new ServiceMode(new Replicated(null), null, null, null))
        : spec;
  }

  private static List<ServiceSpec> credentialOwners(IncomingRequest request, Service old) {
    if (!request.head().headers().value("X-Registry-Auth").orElse("").isEmpty()) {
      return List.of();
    }
    boolean fromPrevious =
        request.query().text("registryAuthFrom").equals("previous-spec")
            && old.previousRegistryAuth() != null;
    return Stream.concat(
            Stream.ofNullable(fromPrevious ? old.previousSpec() : null),
            Stream.ofNullable(old.registryAuth() == null ? null : old.spec()))
        .toList();
  }
}
