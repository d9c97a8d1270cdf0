package io.skep.api.service;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.skep.api.gate.ActiveSwarm;
import io.skep.api.gate.ManagerGate;
import io.skep.api.http.ApiException;
import io.skep.api.http.ApiRequest;
import io.skep.api.http.ApiResponse;
import io.skep.api.resource.ErrorResponses;
import io.skep.api.resource.Mutations;
import io.skep.api.resource.ObjectLookup;
import io.skep.api.resource.ObjectLookup.Found;
import io.skep.api.resource.Versions;
import io.skep.audit.history.Revision;
import io.skep.entity.service.AutomatedSpecs;
import io.skep.entity.service.AutomationNotices;
import io.skep.entity.service.Service;
import io.skep.entity.service.ServiceCommand.CreateService;
import io.skep.entity.service.ServiceCommand.UpdateService;
import io.skep.entity.service.ServiceDecider;
import io.skep.entity.service.ServiceEvent;
import io.skep.model.Decision;
import io.skep.model.EntityKind;
import io.skep.model.Rejection;
import io.skep.model.ServiceId;
import io.skep.model.spec.DockerSocketLabels;
import io.skep.model.spec.NetworkAttachment;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.fault.SpecFault;
import io.skep.model.spec.validation.ServiceSpecs;
import io.skep.orchestrator.data.DataRisks;
import io.skep.state.SwarmView;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * Validates and executes requests that create, update or roll back a service. A "view" is a
 * snapshot of the swarm's state, and "login" and "auth" both mean registry credentials.
 * "Automation" is autoscaling, schedules and image tracking; a {@link ServiceWrite} holds a
 * request's command.
 */
public final class ServiceChanges {
  private static final Set<String> REGISTRY_AUTH_SOURCES = Set.of("", "spec", "previous-spec");
  private static final Set<String> PREDEFINED_NETWORKS =
      Set.of("ingress", "host", "bridge", "none");
  private final ManagerGate gate;

  ServiceChanges(ManagerGate gate) {
    this.gate = gate;
  }

  CompletionStage<ApiResponse> create(ApiRequest request) {
    ServiceSpec sent = ServiceWrite.parseSpec(request);
    ActiveSwarm swarm = gate.activeSwarm();
    return Mutations.runAudited(
        swarm,
        request,
        EntityKind.SERVICE,
        Objects.requireNonNullElse(sent.name(), ""),
        () -> {
          SwarmView view = swarm.view().current();
          ServiceSpec spec = validatedSpec(view, sent, null);
          var write =
              ServiceWrite.ofCreate(request, swarm, view, sent, String.valueOf(spec.name()));
          return send(swarm, request, write);
        });
  }

  private record Created(
      @JsonProperty("ID") String id,
      @JsonProperty("Warnings") @JsonInclude(JsonInclude.Include.NON_NULL)
          @Nullable List<String> warnings) {}

  private record Updated(@JsonProperty("Warnings") @Nullable List<String> warnings) {}

  CompletionStage<ApiResponse> update(ApiRequest request) {
    ServiceSpec sent = ServiceWrite.parseSpec(request);
    Versions.parse(request, "service"); // As in Docker, a malformed version is reported first.
    ActiveSwarm swarm = gate.activeSwarm();
    String nameOrId = request.variable("id");
    return Mutations.runAudited(
        swarm,
        request,
        EntityKind.SERVICE,
        nameOrId,
        () -> {
          SwarmView view = swarm.view().current();
          Found<ServiceId, Service> found = checkUpdate(request, view, nameOrId, sent);
          return send(swarm, request, ServiceWrite.ofUpdate(request, swarm, view, found, sent));
        });
  }

  /** Returns the service to update; throws {@link ApiException} if the request is invalid. */
  public static Found<ServiceId, Service> checkUpdate(
      ApiRequest request, SwarmView view, String nameOrId, ServiceSpec sent) {
    rejectLegacyNetworks(sent);
    ErrorResponses.throwIfRejected(ServiceSpecs.validateSyntax(sent));
    Found<ServiceId, Service> found = ObjectLookup.service(view, nameOrId);
    requireValidOptions(request, found.value());
    validatedSpec(view, sent, found);
    ServiceVersions.require(request, found.entry());
    return found;
  }

  public static CompletionStage<ApiResponse> rollBack(
      ActiveSwarm swarm, ApiRequest request, String nameOrId, Revision revision) {
    SwarmView view = swarm.view().current();
    Found<ServiceId, Service> found = ObjectLookup.service(view, nameOrId);
    if (!request.query().text("version").isEmpty()) {
      ServiceVersions.require(request, found.entry());
    }
    return send(swarm, request, ServiceWrite.ofRollback(request, view, found, revision));
  }

  private static CompletionStage<ApiResponse> send(
      ActiveSwarm swarm, ApiRequest request, ServiceWrite write) {
    // If the registry refuses the command's login, a stored one may be used instead. Warn about
    // that only if the client sent its own.
    boolean clientSentAuth = ServiceWrite.sentAuth(request).isPresent();
    return new LoginSelector(swarm)
        .select(write.requestedSpec().image(), write.commandAuth(), write.fallbackAuths())
        .thenCompose(
            choice ->
                Objects.equals(choice.login(), write.commandAuth())
                    ? send(swarm, request, write, List.of())
                    : send(
                        swarm,
                        request,
                        write.withAuth(choice.login()),
                        clientSentAuth ? choice.warnings() : List.of()));
  }

  private static CompletionStage<ApiResponse> send(
      ActiveSwarm swarm, ApiRequest request, ServiceWrite write, List<String> loginWarnings) {
    if (request.isDryRun()) {
      return DryRun.respond(swarm, write.id(), write.command(), request);
    }
    SwarmView before = swarm.view().current();
    return swarm
        .commands()
        .service(write.id(), write.command(), ErrorResponses.commandMeta(request))
        .thenAccept(ErrorResponses::requireDone)
        .thenApply(_ -> response(swarm, before, write, loginWarnings));
  }

  private static ApiResponse response(
      ActiveSwarm swarm, SwarmView viewBefore, ServiceWrite write, List<String> loginWarnings) {
    if (write.command() instanceof CreateService create) {
      var warnings =
          ServiceWarnings.of(swarm, create.spec(), AutomationNotices.forCreate(create.spec()));
      return ApiResponse.json(201, new Created(write.id().value(), warnings));
    }
    if (write.command() instanceof UpdateService update) {
      var notices = new ArrayList<>(loginWarnings);
      Service oldService = Objects.requireNonNull(write.old());
      notices.addAll(AutomationNotices.forUpdate(oldService, update));
      notices.addAll(DataRisks.dataLossWarnings(viewBefore, oldService.spec(), update.spec()));
      return ApiResponse.json(200, new Updated(ServiceWarnings.of(swarm, update.spec(), notices)));
    }
    return updateResponse();
  }

  /** Returns the spec that an update would store; throws if the update would be rejected. */
  public static ServiceSpec specAfterUpdate(
      SwarmView view, Found<ServiceId, Service> before, ServiceSpec sent) {
    rejectLegacyNetworks(sent);
    ServiceSpec spec = validatedSpec(view, sent, before);
    Service service = before.value();
    UpdateService update =
        new UpdateService(spec, service.revision(), null, ServiceWrite.specSource(sent));
    if (new ServiceDecider(before.id().value()).decide(service, update)
        instanceof Decision.Refused<ServiceEvent> refused) {
      throw ErrorResponses.of(refused.rejection());
    }
    return AutomatedSpecs.afterUpdate(service, update);
  }

  public static ApiResponse updateResponse() {
    return ApiResponse.json(200, new Updated(null));
  }

  private static void requireValidOptions(ApiRequest request, Service service) {
    if (ServiceWrite.sentAuth(request).isEmpty()) {
      if (!REGISTRY_AUTH_SOURCES.contains(request.query().text("registryAuthFrom"))) {
        throw new ApiException(500, "unsupported registryAuthFrom value");
      }
      if (ServiceWrite.usesPreviousAuth(request) && service.previousSpec() == null) {
        throw new ApiException(500, "service does not have a previous spec");
      }
    }
    String rollback = request.query().text("rollback");
    if (!Set.of("", "none", "previous").contains(rollback)) {
      throw new ApiException(500, "unrecognized rollback option " + rollback);
    }
  }

  /** Returns the spec for a command, or throws. The command checks conflicts with other objects. */
  public static ServiceSpec validatedSpec(
      SwarmView view, ServiceSpec sent, @Nullable Found<ServiceId, Service> before) {
    ServiceSpec spec =
        before == null
            ? ServiceWrite.toStoredSpec(view, sent, generateName(view))
            : ServiceWrite.toStoredSpec(view, sent, before.value());
    if (before != null && ServiceNetworks.changesLegacyField(before.value().spec(), spec)) {
      throw migrationRequired();
    }
    ErrorResponses.throwIfRejected(
        ServiceSpecs.validate(before == null ? null : before.value().spec(), spec));
    ErrorResponses.throwIfRejected(TemplateChecks.firstError(spec));
    DockerSocketLabels socket = DockerSocketLabels.of(spec); // the tasks' access to Skep's API
    if (before == null || !socket.equals(DockerSocketLabels.of(before.value().spec()))) {
      ErrorResponses.throwIfRejected(socket.checkRole(view.policy().roleNames()));
    }
    return ServiceSpecs.forCommand(sent, spec); // may leave the replicas to the autoscaler
  }

  private static String generateName(SwarmView view) {
    ThreadLocalRandom random = ThreadLocalRandom.current();
    String name = ServiceNames.next(random);
    return view.serviceNamed(name).isEmpty() ? name : name + random.nextInt(1, 1_000_000);
  }

  /** Refuses predefined networks in the deprecated {@code Spec.Networks}. */
  private static void rejectLegacyNetworks(ServiceSpec sent) {
    List<NetworkAttachment> networks = sent.networks();
    if (networks != null
        && !networks.isEmpty()
        && PREDEFINED_NETWORKS.contains(String.valueOf(networks.getFirst().target()))) {
      throw migrationRequired();
    }
  }

  // byManager = true: as in Swarm's managers, the message includes the gRPC code.
  private static ApiException migrationRequired() {
    return ErrorResponses.of(
        SpecFault.ofManager(
            Rejection.Code.UNIMPLEMENTED,
            "networks must be migrated to TaskSpec before being changed"));
  }
}
